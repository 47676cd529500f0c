package io.roster.node.raftregistry.internal.handover;

import static java.util.Objects.requireNonNull;

import io.roster.core.machine.Scheduler;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.HybridClock;
import io.roster.net.transport.Transport;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.log.internal.LogView;
import io.roster.node.log.internal.ReplicatedLog;
import io.roster.node.log.internal.host.LogPart;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.budget.NameBudget;
import io.roster.node.names.internal.engine.NameEngine;
import io.roster.node.names.internal.engine.NamesContext;
import io.roster.node.quorum.internal.QuorumPart;
import io.roster.node.quorum.internal.Tenure;
import io.roster.node.quorum.internal.protocol.TenureEffect;
import io.roster.node.quorum.internal.protocol.TenureInput;
import io.roster.node.raftregistry.internal.RaftRegistry;
import io.roster.node.raftregistry.internal.state.RegistryState;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the quorum, the log and the registry on it, once a node knows its voters. */
final class LogSide {
  final Tenure tenure;
  final RaftRegistry registry;
  private final QuorumPart quorum;
  private @Nullable StagedView view;
  private @Nullable LogPart logPart;

  LogSide(Handover.Setup setup, Tenure tenure, NamesContext names, Handover handover) {
    this.tenure = tenure;
    ProcessSystem system = names.system;
    Scheduler thread = names.part;
    var listener =
        new QuorumPart.Listener(
            (until, holders) ->
                thread.execute(() -> handover.quorumHeld(new TenureEffect.Held(until, holders))),
            () -> thread.execute(handover::quorumLost),
            () -> thread.execute(handover::ownersEnded));
    quorum = new QuorumPart(system, names.transport, tenure, listener, names.table::localOwners);
    var logSetup =
        new LogPart.Setup(
            setup.options().cluster(),
            tenure.voters(),
            setup.folder(),
            () -> new RegistryState(setup.options().longestLease()),
            RegistryState.waitForSuccessor(setup.options().longestLease()),
            setup.awaitsLinks());
    Function<LogView, LogPart> log =
        shown -> {
          view = new StagedView(shown, () -> thread.execute(handover::review));
          logPart = new LogPart(system, names.transport, logSetup, thread, view);
          return logPart;
        };
    Consumer<NamesEffect> effects =
        effect -> {
          switch (effect) {
            case NamesEffect.ToTenure(var input) -> quorum.send(input);
            case NamesEffect.EndOwners(var owners) -> owners.forEach(tenure::end);
            // Its digests would contradict those of the name table.
            case NamesEffect.Send _ when handover.isInDefaultMode() -> {}
            default -> names.perform(effect);
          }
        };
    registry =
        new RaftRegistry(
            new RaftRegistry.Setup(system.node(), HybridClock.system(), NameBudget.of(system), log),
            new NameEngine.Ports(thread, names.replica, effects));
    requireNonNull(logPart).onVoters(list -> quorum.send(new TenureInput.Voters(list)));
    requireNonNull(logPart).onNewCluster(() -> quorum.send(new TenureInput.NewCluster()));
    var _ =
        tenure.onChange(() -> requireNonNull(logPart).setDissenters(tenure.status().disagreeing()));
    SickNodes sick = SickNodes.of(system);
    sick.onChange(() -> requireNonNull(logPart).setAside(sick.aside()));
  }

  Transport.FrameListener start(Transport.FrameListener next) {
    return registry.start(quorum.start(next));
  }

  StagedView view() {
    return requireNonNull(view);
  }

  ReplicatedLog log() {
    return requireNonNull(logPart).log();
  }
}
