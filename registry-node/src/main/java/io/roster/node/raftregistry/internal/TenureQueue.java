package io.roster.node.raftregistry.internal;

import com.google.protobuf.ByteString;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.machine.Scheduler;
import io.roster.core.time.Timers;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.ReplicatedLog;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Register;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Take;
import io.roster.node.raftregistry.internal.format.RegistryDecision;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Ended;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Refused;
import io.roster.node.raftregistry.internal.format.RegistryDecision.TooEarly;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Unknown;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Passes a node's commands to the log, in order, and only during its tenure. So a node whose owners
 * are ending releases nothing and reports no grant.
 */
final class TenureQueue {

  /** With {@link #SENT_BYTES}, less than a batch of the log. So a renewal gets into the next. */
  static final int SENT_MAX = 768;

  static final int SENT_BYTES = 128 << 10;

  /** Does not apply to {@link #insist}, whose commands are limited by what the node owns. */
  static final int QUEUED_MAX = 200_000;

  static final Duration TIMEOUT = Duration.ofSeconds(5);
  static final Duration RETRY = Duration.ofMillis(100);

  static final Duration DEFERRAL = Duration.ofMillis(50);
  private static final Refused NO_QUORUM = new Refused(NodeCondition.NO_QUORUM);

  private final ReplicatedLog log;
  private final Scheduler thread;
  private final SequencedSet<Proposal> queued = new LinkedHashSet<>();
  private final Set<Proposal> sent = new LinkedHashSet<>();

  /** Outcomes that wait for news of the quorum, because this thread may have fallen behind. */
  private final Queue<Runnable> arrived = new ArrayDeque<>();

  private long heldUntilNanos = Long.MIN_VALUE;

  /** How many commands at the end of the queue wait for the next one. */
  private int deferred;

  private Timers.Scheduled deferral = () -> false;
  private int sentBytes;
  private boolean isOpen;
  private boolean isSweepDue;

  private static final class Proposal {
    final RegistryCommand command;
    final long deadlineNanos;
    final BooleanSupplier repeats;
    final Consumer<RegistryDecision> then;
    ByteString bytes = ByteString.EMPTY;

    Proposal(
        RegistryCommand command,
        long deadlineNanos,
        BooleanSupplier repeats,
        Consumer<RegistryDecision> then) {
      this.command = command;
      this.deadlineNanos = deadlineNanos;
      this.repeats = repeats;
      this.then = then;
    }
  }

  TenureQueue(ReplicatedLog log, Scheduler thread) {
    this.log = log;
    this.thread = thread;
  }

  static RegistryDecision decisionOf(LogOutcome outcome) {
    return switch (outcome) {
      case LogOutcome.Applied(ByteString reply) -> RegistryFormat.DECISIONS.decodeLogged(reply);
      case LogOutcome.Refused(String cause) -> new Refused(NodeCondition.UNDECIDED + cause);
      case LogOutcome.Unknown(String cause) -> new Unknown(NodeCondition.UNDECIDED + cause);
    };
  }

  /** A lease that this log does not know may be alive in its successor. */
  RegistryDecision unlessInDoubt(RegistryDecision decision) {
    Optional<String> doubt = log.status().doubt();
    return doubt.isPresent() && decision instanceof Ended ? new TooEarly(doubt.get()) : decision;
  }

  boolean holdsQuorum() {
    return thread.nowNanos() < heldUntilNanos;
  }

  /** Whether the node holds the quorum, and the log has its tenure. */
  boolean isOpen() {
    return isOpen && holdsQuorum();
  }

  void holdUntil(long nanos, boolean isLogged) {
    heldUntilNanos = nanos;
    isOpen = isLogged;
    proceed();
  }

  /** Ends all commands with the tenure. */
  void close() {
    heldUntilNanos = Long.MIN_VALUE;
    isOpen = false;
    var unknown = List.copyOf(sent);
    var refused = List.copyOf(queued);
    arrived.clear();
    sent.clear();
    sentBytes = 0;
    queued.clear();
    unknown.forEach(it -> it.then.accept(new Unknown(NodeCondition.NO_QUORUM)));
    refused.forEach(it -> it.then.accept(NO_QUORUM));
  }

  long usualDeadline() {
    return thread.nowNanos() + TIMEOUT.toNanos();
  }

  void submit(RegistryCommand command, Consumer<RegistryDecision> then) {
    submit(command, usualDeadline(), false, then);
  }

  /**
   * A command that {@code mayDefer} waits up to {@link #DEFERRAL} to share the next one's commit.
   */
  void submit(
      RegistryCommand command,
      long deadlineNanos,
      boolean mayDefer,
      Consumer<RegistryDecision> then) {
    if (queued.size() >= QUEUED_MAX) {
      then.accept(new Refused("too many pending registrations"));
    } else {
      add(new Proposal(command, deadlineNanos, () -> false, then), mayDefer);
    }
  }

  /** Repeats a command until the voters decide it, the tenure ends, or it is no longer wanted. */
  void insist(RegistryCommand command, BooleanSupplier isWanted, Consumer<RegistryDecision> then) {
    add(new Proposal(command, Long.MAX_VALUE, isWanted, then), false);
  }

  private void add(Proposal proposal, boolean mayDefer) {
    if (heldUntilNanos == Long.MIN_VALUE) {
      proposal.then.accept(NO_QUORUM);
    } else {
      queued.add(proposal);
      if (!mayDefer) {
        flush();
      } else if (deferred++ == 0) {
        deferral = thread.after(DEFERRAL, this::flush);
      }
    }
  }

  /** Ends the wait of the deferred commands. */
  void flush() {
    if (deferred > 0) {
      deferred = 0;
      deferral.cancel();
    }
    sendQueued();
  }

  private void proceed() {
    while (isOpen() && !arrived.isEmpty()) {
      arrived.remove().run();
    }
    sendQueued();
  }

  private void sendQueued() {
    while (queued.size() > deferred
        && sent.size() < SENT_MAX
        && sentBytes < SENT_BYTES
        && isOpen()) {
      Proposal next = queued.removeFirst();
      Optional<String> doubt = log.status().doubt();
      if (doubt.isPresent() && (next.command instanceof Register || next.command instanceof Take)) {
        next.then.accept(new TooEarly(doubt.get()));
        continue;
      }
      next.bytes = RegistryFormat.COMMANDS.encode(next.command);
      sent.add(next);
      sentBytes += next.bytes.size();
      send(next);
    }
    if (queued.size() > deferred && !isSweepDue) {
      isSweepDue = true;
      thread.after(RETRY, this::sweep);
    }
  }

  private void send(Proposal proposal) {
    Duration timeout =
        proposal.deadlineNanos == Long.MAX_VALUE
            ? TIMEOUT
            : Duration.ofNanos(proposal.deadlineNanos - thread.nowNanos());
    log.propose(
        proposal.bytes,
        timeout,
        outcome -> {
          if (outcome instanceof LogOutcome.Applied || !proposal.repeats.getAsBoolean()) {
            arrive(proposal, outcome);
          } else {
            thread.after(RETRY, () -> arrive(proposal, outcome));
          }
        });
  }

  private void arrive(Proposal proposal, LogOutcome outcome) {
    if (sent.contains(proposal)) {
      arrived.add(() -> finish(proposal, outcome));
      proceed();
    }
  }

  private void finish(Proposal proposal, LogOutcome outcome) {
    if (outcome instanceof LogOutcome.Applied || !proposal.repeats.getAsBoolean()) {
      sent.remove(proposal);
      sentBytes -= proposal.bytes.size();
      proposal.then.accept(unlessInDoubt(decisionOf(outcome)));
    } else {
      send(proposal);
    }
  }

  private void sweep() {
    isSweepDue = false;
    long now = thread.nowNanos();

    var refusal = new Refused(NodeCondition.UNDECIDED + log.status().obstacle());
    var late = queued.stream().filter(it -> it.deadlineNanos <= now).toList();
    late.forEach(queued::remove);
    late.forEach(it -> it.then.accept(refusal));
    sendQueued();
  }
}
