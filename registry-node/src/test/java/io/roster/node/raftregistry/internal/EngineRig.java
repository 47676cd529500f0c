package io.roster.node.raftregistry.internal;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.pace.Agenda;
import io.roster.core.machine.Scheduler;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.HybridClock;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.LogStatuses;
import io.roster.node.log.internal.ReplicatedLog;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.table.ClaimRow;
import io.roster.node.names.internal.table.ClaimTable;
import io.roster.node.names.internal.table.Replica;
import io.roster.node.names.internal.table.WorkerNames;
import io.roster.node.quorum.internal.protocol.TenureEffect;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import io.roster.node.raftregistry.internal.format.RegistryChange;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryCommand.BeginTenure;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import io.roster.node.raftregistry.internal.state.RegistryData;
import io.roster.node.raftregistry.internal.state.RegistryState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The engine of one node on a real state. The test decides when commands commit and time passes.
 */
final class EngineRig implements ReplicatedLog, Scheduler, RegistryData.Observer {

  static final NodeId SELF = new NodeId(new NodeName("a"), 1);
  static final NodeId OTHER = new NodeId(new NodeName("b"), 2);

  record Proposed(RegistryCommand command, Duration timeout, Consumer<LogOutcome> then) {}

  final Queue<Proposed> proposed = new ArrayDeque<>();
  final Queue<Consumer<LogOutcome>> barriers = new ArrayDeque<>();
  final List<NamesEffect> effects = new ArrayList<>();
  final ClaimTable table = new ClaimTable(1, ProtocolLimits.USUAL);
  final TenureQueue queue = new TenureQueue(this, this);
  final EngineParts parts;
  final RaftTenures tenures;
  final RaftNames names;
  final ShownNames shown;
  private final Agenda agenda = new Agenda(0);
  private final RegistryState state = new RegistryState(Optional.empty());
  private @Nullable RegistryChange latest;

  EngineRig(ProcessSystem system) {
    parts =
        new EngineParts(
            SELF,
            this,
            new HybridClock(() -> 1),
            this,
            queue,
            new RegistryData(table, this),
            new Replica(table, WorkerNames.of(system)),
            effects::add);
    tenures = new RaftTenures(parts, () -> {});
    shown = new ShownNames(parts);
    names = new RaftNames(parts, shown);
    renew(0, OTHER);
    commit();
    apply(OTHER, new BeginTenure(0));
  }

  /** A majority grants the round that was sent at this time. */
  void renew(long sentNanos, NodeId... holders) {
    tenures.renewed(
        new TenureEffect.Held(sentNanos + TenureTiming.HOLD.toNanos(), Set.of(holders)));
  }

  ByteString apply(NodeId proposer, RegistryCommand command) {
    ByteString reply =
        state.apply(
            proposer,
            RegistryFormat.COMMANDS.encode(command),
            it -> {
              latest = RegistryFormat.CHANGES.decodeLogged(it);
              parts.data().apply(latest);
            });
    tenures.review();
    shown.review();
    return reply;
  }

  void commit() {
    while (!proposed.isEmpty()) {
      Proposed next = proposed.remove();
      next.then.accept(new LogOutcome.Applied(apply(SELF, next.command)));
    }
    while (!barriers.isEmpty()) {
      barriers.remove().accept(new LogOutcome.Applied(ByteString.EMPTY));
    }
  }

  void timeOut() {
    proposed.remove().then.accept(new LogOutcome.Unknown("no leader"));
  }

  void pass(Duration time) {
    long end = agenda.now() + time.toNanos();
    while (agenda.runNext(Math.min(end, agenda.nextNanos()))) {}
  }

  <T> List<T> effects(Class<T> type) {
    return effects.stream().filter(type::isInstance).map(type::cast).toList();
  }

  @Override
  public void nameChanged(
      ProcessName name, ClaimRow.@Nullable Packed before, ClaimRow.@Nullable Packed now) {
    shown.changed(name, before, now, latest);
    names.contests.ownerChanged(name);
  }

  @Override
  public boolean isUndone(ProcessName name, Pid owner) {
    return names.isUndoing(name, owner);
  }

  @Override
  public void propose(ByteString command, Duration timeout, Consumer<LogOutcome> then) {
    proposed.add(new Proposed(RegistryFormat.COMMANDS.decodeLogged(command), timeout, then));
  }

  @Override
  public void barrier(Duration timeout, Consumer<LogOutcome> then) {
    barriers.add(then);
  }

  @Override
  public LogStatus status() {
    var seat =
        new LogStatus.Seat(parts.self().name(), LogStatus.Role.VOTING, 0, "", false, false, 0);
    return LogStatuses.of(Optional.empty(), List.of(seat), Map.of(), Optional.empty(), false);
  }

  @Override
  public void execute(Runnable task) {
    agenda.after(0, task);
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    Agenda.Timer timer = agenda.after(delay.toNanos(), task);
    return () -> {
      timer.cancel();
      return true;
    };
  }

  @Override
  public long nowNanos() {
    return agenda.now();
  }
}
