package io.roster.node.raftregistry.internal;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Scheduler;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.ReplicatedLog;
import io.roster.node.raftregistry.internal.format.RegistryCommand.RaiseVersion;
import io.roster.node.raftregistry.internal.format.RegistryDecision;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * The version of the voters' log as one node knows it, and the step that raises it.
 *
 * <p>Older nodes cannot read a raised log, so an operator decides when to give up the rollback.
 * Only a log that this node has seen empty, and with no older member, is raised without being
 * asked. The public methods are thread-safe.
 */
public final class LogVersion {

  private final ReplicatedLog log;
  private final Scheduler thread;
  private volatile int current = RegistryFormat.FIRST_VERSION;
  private IntConsumer onChange = _ -> {};
  private volatile boolean isNewLog;

  LogVersion(ReplicatedLog log, Scheduler thread) {
    this.log = log;
    this.thread = thread;
  }

  /** The version for {@link ClusterFeature#isIn}. */
  public int current() {
    return current;
  }

  /** Adds a listener for the present version and all later ones. */
  public void onChange(IntConsumer listener) {
    thread.execute(
        () -> {
          onChange = onChange.andThen(listener);
          listener.accept(current);
        });
  }

  /**
   * Raises a new log as soon as all voters are present. Call it when the node has moved to the log,
   * because any command tells the other nodes that the log is in use.
   */
  public void raiseIfNew(Supplier<List<Member>> members) {
    List<Member> known = members.get();
    if (!isNewLog
        || current == ClusterFeature.NEWEST
        || known.stream().anyMatch(LogVersion::isOld)) {
      return;
    }
    Runnable again = () -> thread.after(TenureQueue.RETRY, () -> raiseIfNew(members));
    if (obstacle(log.status(), known, List.of()).isEmpty()) {
      var _ = raise().thenRun(again);
    } else {
      again.run();
    }
  }

  /**
   * Why the log cannot get this build's version now.
   *
   * @param gone the names of dead members that will not return
   */
  public static Optional<String> obstacle(
      LogStatus status, List<Member> members, Collection<String> gone) {
    return olderMembers(members, gone).or(() -> missingVoters(status, members));
  }

  /** Names the members that run an older version, or may return with it. */
  public static Optional<String> olderMembers(List<Member> members, Collection<String> gone) {
    List<NodeName> old =
        members.stream()
            .filter(it -> isOld(it) && it.state() != MemberState.LEFT)
            .filter(it -> it.isUp() || !gone.contains(it.id().name().value()))
            .map(it -> it.id().name())
            .toList();
    return old.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "expected all nodes to have version %d, got: an older one on %s. Upgrade them, or pass --gone for a dead node that will not return"
                .formatted(ClusterFeature.NEWEST, old));
  }

  private static Optional<String> missingVoters(LogStatus status, List<Member> members) {
    List<NodeName> up = members.stream().filter(Member::isUp).map(it -> it.id().name()).toList();
    List<NodeName> missing =
        status.voters().stream()
            .filter(it -> it.role() != LogStatus.Role.VOTING || !up.contains(it.name()))
            .map(LogStatus.Seat::name)
            .toList();
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "expected all voters to be up and to vote, got: no vote of %s".formatted(missing));
  }

  private static boolean isOld(Member member) {
    return member.metadata().protocols().newest() < ClusterFeature.NEWEST;
  }

  /** Has the voters raise the version. Check for an {@link #obstacle} first. */
  public CompletableFuture<RegistryDecision> raise() {
    var decision = new CompletableFuture<RegistryDecision>();
    ByteString command = RegistryFormat.COMMANDS.encode(new RaiseVersion(ClusterFeature.NEWEST));
    Consumer<LogOutcome> then = outcome -> decision.complete(TenureQueue.decisionOf(outcome));
    thread.execute(() -> log.propose(command, TenureQueue.TIMEOUT, then));
    return decision;
  }

  /** A log that is founded again has the version of its copy, which may be lower. */
  void set(int version) {
    if (version != current) {
      current = version;
      onChange.accept(version);
    }
  }

  /** Empty voters that meet before the one with a copy look like a first start for a moment. */
  void statusChanged(LogStatus status) {
    if (status.isFoundedAgain()) {
      isNewLog = false;
    } else if (status.isCertainlyUnused()) {
      isNewLog = true;
    }
  }
}
