package io.roster.core.process;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.naming.Via;
import java.time.Duration;
import java.util.Optional;

/**
 * Options for starting a process.
 *
 * @param name registered before {@code init} runs. Default: none
 * @param initTimeout the process is killed if {@code init} takes longer. Default: unlimited
 * @param mailboxMax the maximum number of queued user messages. Default: 0, the system's limit
 */
public record StartOptions(
    StartName name, StartRelations relations, Duration initTimeout, RunsOn runsOn, int mailboxMax) {

  /** The links and monitor that a process has before its code runs. */
  public record StartRelations(
      boolean linked, Optional<Ref> monitor, boolean awaited, Optional<Pid> partner) {
    public static final StartRelations NONE =
        new StartRelations(false, Optional.empty(), false, Optional.empty());
    public static final StartRelations LINK =
        new StartRelations(true, Optional.empty(), false, Optional.empty());
  }

  public static final Duration UNLIMITED = Duration.ofDays(36_500);

  public static final StartOptions DEFAULT =
      new StartOptions(
          new StartName.Anonymous(), StartRelations.NONE, UNLIMITED, RunsOn.VIRTUAL, 0);

  public StartOptions {
    if (!initTimeout.isPositive()) {
      throw new IllegalArgumentException(
          "expected initTimeout to be positive, got: " + initTimeout);
    }
    if (mailboxMax < 0) {
      throw new IllegalArgumentException(
          "expected mailboxMax of zero (the system's limit) or more, got: " + mailboxMax);
    }
  }

  /** The default options with a local name. */
  public static StartOptions named(String name) {
    return DEFAULT.withName(new ProcessName(name));
  }

  public static StartOptions named(Via via) {
    return DEFAULT.withName(via);
  }

  public StartOptions withName(ProcessName name) {
    return new StartOptions(new StartName.Local(name), relations, initTimeout, runsOn, mailboxMax);
  }

  public StartOptions withName(Via via) {
    return new StartOptions(
        new StartName.InRegistry(via), relations, initTimeout, runsOn, mailboxMax);
  }

  /** Links the process to its parent. */
  public StartOptions withLink() {
    return withRelations(
        new StartRelations(true, relations.monitor(), relations.awaited(), relations.partner()));
  }

  /** Marks the parent as blocked during the start; see {@link ProcessSystem#isAwaitedBy}. */
  public StartOptions awaited() {
    return withRelations(
        new StartRelations(relations.linked(), relations.monitor(), true, relations.partner()));
  }

  /** Links the process to {@code partner}, which may be remote. */
  public StartOptions withLinkTo(Pid partner) {
    return withRelations(
        new StartRelations(
            relations.linked(), relations.monitor(), relations.awaited(), Optional.of(partner)));
  }

  /** Internal; use {@link ProcessContext#startMonitor}. */
  public StartOptions withMonitor(Ref monitor) {
    return withRelations(
        new StartRelations(
            relations.linked(), Optional.of(monitor), relations.awaited(), relations.partner()));
  }

  private StartOptions withRelations(StartRelations relations) {
    return new StartOptions(name, relations, initTimeout, runsOn, mailboxMax);
  }

  public boolean linked() {
    return relations.linked();
  }

  public StartOptions withInitTimeout(Duration initTimeout) {
    return new StartOptions(name, relations, initTimeout, runsOn, mailboxMax);
  }

  public StartOptions withRunsOn(RunsOn runsOn) {
    return new StartOptions(name, relations, initTimeout, runsOn, mailboxMax);
  }

  public StartOptions withMailboxMax(int mailboxMax) {
    return new StartOptions(name, relations, initTimeout, runsOn, mailboxMax);
  }
}
