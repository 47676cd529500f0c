package io.roster.node.log.internal.voter;

import static io.microraft.RaftConfig.DEFAULT_MAX_PENDING_LOG_ENTRY_COUNT;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.statemachine.InternalCommitAware;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.statemachine.StateMachine;
import io.microraft.transport.Transport;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Batch;
import io.roster.node.log.internal.message.LogMessage.Busy;
import io.roster.node.log.internal.message.LogMessage.Follow;
import io.roster.node.log.internal.message.LogMessage.Progress;
import io.roster.node.log.internal.message.LogMessage.Raft;
import io.roster.node.log.internal.message.LogStep;
import io.roster.node.log.internal.message.RaftPacket;
import io.roster.node.log.internal.message.StateDigest;
import io.roster.node.log.internal.message.VoterId;
import io.roster.node.log.internal.protocol.SeatRules;
import io.roster.node.log.internal.protocol.VoterDistances;
import io.roster.node.log.wire.LogCodec;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of MicroRaft, as one member of one log. Call {@link #proceed} after each input. */
final class RaftHost {
  /** A voter that gives way leaves an election to the others for this long. */
  private static final long RELUCTANCE_NANOS = 600_000_000L;

  private final VoterContext context;
  private final VoterStore store;
  private final LogMessage.Sender sender;
  private final VoterId id;
  private final long log;
  private final int adoptions;
  private final Executor later;
  private final RaftTiming timing;
  private final RaftNodeImpl node;
  private final RaftRepairs repairs;
  private final VoterReplica replica;
  private @Nullable RaftLeader lastTerm;
  private @Nullable Throwable failure;

  private boolean isStopped;
  private boolean hasLostSeat;
  private boolean isReluctant;
  private long ledNanos;
  private long compactedIndex;

  /** The library's timers run through {@code turn}. */
  RaftHost(VoterContext context, VoterStore store, LogMessage.Sender sender, Executor turn) {
    this.context = context;
    this.store = store;
    this.sender = sender;
    id = store.voter().id();
    log = store.snapshot().lineage().log();
    ledNanos = context.scheduler().nowNanos();
    adoptions = store.adoptions();
    later = task -> turn.execute(() -> run(task));
    timing = new RaftTiming(context.scheduler(), later);
    replica =
        new VoterReplica(context, store, sender, timing::submit, Runtime.getRuntime().maxMemory());
    var storage = new RaftStorage(store, this::guard);
    var callbacks = new Callbacks();
    var config =
        RaftTiming.config()
            .setCommitCountToTakeSnapshot(context.snapshotEntries())
            // The library's ring must also hold the entries of a snapshot that a crash has
            // interrupted.
            .setMaxPendingLogEntryCount(
                DEFAULT_MAX_PENDING_LOG_ENTRY_COUNT + store.entries().size());
    node =
        (RaftNodeImpl)
            RaftNode.newBuilder()
                .setGroupId(log)
                .setConfig(config.build())
                .setStore(storage)
                .setRestoredState(storage.restore())
                .setStateMachine(callbacks)
                .setTransport(callbacks)
                .setExecutor(timing)
                .setClock(timing.withZone(ZoneOffset.UTC))
                .setRandom(RaftTiming.jitter(context.random()))
                .build();
    repairs = new RaftRepairs(node);
    run(() -> node.start().join());
  }

  void stop() {
    isStopped = true;
  }

  /** Whether the store still has the member and the copy of this run. */
  boolean isCurrent() {
    return id.equals(store.voter().id()) && adoptions == store.adoptions();
  }

  /** The least index of the snapshot that this member must fetch, or {@link Long#MAX_VALUE}. */
  long neededSnapshot() {
    return compactedIndex > node.state().commitIndex() ? compactedIndex : Long.MAX_VALUE;
  }

  /** Whether this member was removed, or lacks entries that it has acknowledged. */
  boolean hasLostSeat() {
    return hasLostSeat || !store.latestSeats().has(id) || !store.snapshot().seats().has(id);
  }

  /** Followers can commit a leader's last entry before its own sync. */
  Progress progress() {
    return new Progress(id, log, node.state().commitIndex() - 1);
  }

  Optional<NodeName> leader() {
    return Optional.ofNullable((VoterId) node.getLeaderEndpoint()).map(VoterId::name);
  }

  Optional<String> refusal() {
    return replica.applied.refusal();
  }

  long graceNanos() {
    return replica.applied.graceNanos();
  }

  List<StateDigest> digests() {
    return replica.digests.latest();
  }

  Map<NodeName, Long> lags() {
    return leading().map(RaftLeader::lags).orElse(Map.of());
  }

  boolean leads() {
    return leading().isPresent();
  }

  private Optional<RaftLeader> leading() {
    return Optional.ofNullable(node.state().leaderState() == null ? null : lastTerm);
  }

  /**
   * A sick leader can be too slow to hand over in time. So the heartbeats of a dispensable sender
   * do not count, and the others elect a successor by themselves.
   */
  void receive(NodeId from, LogMessage message, boolean isDispensable) {
    switch (message) {
      case Raft raft when raft.to().equals(id) && raft.message().getGroupId().equals(log) ->
          deliver(raft, isDispensable);
      case Progress past when past.id().equals(id) && past.log() == log ->
          hasLostSeat |= past.index() > store.lastIndex();
      case Busy(int term) when !isDispensable && term == node.state().term() -> heard(from.name());
      case Follow follow -> run(() -> replica.follow(node.state().log(), from.name(), follow));
      case Batch batch when leads() -> leading().orElseThrow().add(batch);
      case Batch batch when batch.proposer().equals(from) ->
          leader().ifPresent(it -> sender.send(it, batch));
      default -> {}
    }
  }

  private void heard(NodeName peer) {
    if (leader().equals(Optional.of(peer))) {
      node.leaderHeartbeatReceived();
    }
    leading().ifPresent(it -> it.heard(peer));
  }

  private void deliver(Raft raft, boolean isDispensable) {
    RaftMessage message = raft.message();
    boolean isFromLeader =
        message instanceof AppendEntriesRequest || message instanceof RaftPacket.Compacted;
    if (message instanceof RaftPacket.Compacted notice) {
      compactedIndex = notice.index();
    }
    hasLostSeat |=
        isFromLeader
            && message.getTerm() >= node.state().term()
            && raft.stored() > store.lastIndex();
    boolean standsBack =
        isReluctant
            && message instanceof PreVoteResponse
            && context.scheduler().nowNanos() - ledNanos < RELUCTANCE_NANOS;
    if (!standsBack && !(isFromLeader && isDispensable)) {
      run(() -> repairs.deliver(raft));
    }
  }

  void tick() {
    if (leader().isPresent()) {
      ledNanos = context.scheduler().nowNanos();
      timing.leaderKnown();
    }
    timing.takeDueHeartbeat().ifPresent(this::run);
  }

  void linkDown(NodeName peer) {
    if (leader().equals(Optional.of(peer))) {
      timing.skipTimeout();
    }
  }

  void review(SeatRules rules, VoterDistances distances, boolean givesWay, boolean holdsTime) {
    boolean lacksSoundMajority =
        rules.present().hasTrouble()
            && rules.present().summary(Optional.empty(), Optional.empty()).isStoppedByTrouble();
    timing.expectSlowDisks(
        lacksSoundMajority
            && rules.present().all().stream().anyMatch(it -> it.trouble().equals(DiskWatch.SLOW)));
    timing.expectRoundTrip(distances.tripNanos());
    // With both delays, commands would fail before the election ends.
    isReluctant = givesWay && !lacksSoundMajority;
    replica.review(context.scheduler().nowNanos());
    run(() -> repairs.repeatVoteRequest(rules.present()));
    run(repairs::stepDownWithoutMajority);
    leading()
        .ifPresent(
            it ->
                it.review(rules, distances, givesWay, holdsTime, replica.applied.untilDueNanos()));
  }

  void proceed() {
    leading().ifPresent(_ -> run(repairs::releaseMajority));
    leading().ifPresent(it -> run(it::proceed));
  }

  /** Calls the library, and throws any failure that it has only logged. */
  private void run(Runnable task) {
    if (isStopped || hasLostSeat()) {
      return;
    }
    guard(task);
    if (failure != null) {
      throw new IllegalStateException(failure);
    }
  }

  /** After the first failure, nothing more is stored, applied or sent. */
  private void guard(Runnable work) {
    if (failure != null || hasLostSeat()) {
      return;
    }
    try {
      work.run();
    } catch (Throwable thrown) { // an Error too: the library would continue with a broken state
      failure = failure == null ? thrown : failure;
    }
  }

  private final class Callbacks implements StateMachine, InternalCommitAware, Transport {
    @Override
    public Object runOperation(long index, Object operation) {
      onInternalCommit(index);
      return operation;
    }

    @Override
    public void onInternalCommit(long index) {
      guard(() -> replica.apply(node.state().log(), index));
    }

    /** Reached only at the start, when the replica has already loaded it. */
    @Override
    public void installSnapshot(long index, List<Object> chunks) {}

    /** Reached only in the last call of a run, because the replica takes each snapshot first. */
    @Override
    public void takeSnapshot(long index, Consumer<Object> chunks) {}

    @Override
    public Object getNewTermOperation() {
      repairs.elected();
      lastTerm = new RaftLeader(node, context.scheduler(), later);
      return LogCodec.STEPS.encode(new LogStep(0, List.of()));
    }

    @Override
    public void send(RaftEndpoint member, RaftMessage message) {
      var to = (VoterId) member;
      if (message instanceof AppendEntriesRequest request
          && leading().filter(it -> it.notices.holds(to, request)).isPresent()) {
        return;
      }
      repairs.sending(to, message);
      long stored = leading().map(it -> it.acknowledged(to)).orElse(store.lastIndex());
      guard(
          () -> {
            RaftPacket packet = repairs.withoutCopies(to, RaftPacket.of(message));
            sender.send(to.name(), new Raft(to, stored, packet));
          });
    }

    @Override
    public boolean isReachable(RaftEndpoint member) {
      return true;
    }
  }
}
