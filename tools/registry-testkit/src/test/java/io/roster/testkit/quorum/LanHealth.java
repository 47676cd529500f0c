package io.roster.testkit.quorum;

import io.roster.core.identity.NodeName;
import io.roster.core.machine.Host;
import io.roster.node.health.internal.protocol.Diagnosis;
import io.roster.node.health.internal.protocol.HealthEffect;
import io.roster.node.health.internal.protocol.HealthInput;
import io.roster.node.health.internal.protocol.HealthMachine;
import io.roster.node.health.internal.protocol.HealthSettings;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Runs the real detector of sick nodes on a {@link LanHost}. */
final class LanHealth {
  private static final int PROBE_BYTES = 60;
  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(1);

  final Host<HealthInput, HealthEffect> host;
  Diagnosis diagnosis = Diagnosis.NONE;

  /** All nodes that it has ever found sick. */
  final Set<NodeName> blamed = new TreeSet<>();

  private final LanHost self;

  LanHealth(LanHost self) {
    this.self = self;
    var settings = new HealthSettings(self.node.voters, LanGossip.OPTIONS.probeInterval(), true);
    host = new Host<>(new HealthMachine(self.node.id.name(), settings), self.thread, this::perform);
  }

  private void probeStore(NodeName peer, long id) {
    Consumer<HealthInput.Outcome> done =
        it -> host.handle(new HealthInput.StoreProbed(peer, id, it));
    var timeout = self.thread.after(STORE_TIMEOUT, () -> done.accept(HealthInput.Outcome.FAILED));
    self.lan.store.probe(
        self,
        self.lan.host(peer),
        () -> {
          if (timeout.cancel()) {
            done.accept(HealthInput.Outcome.REPLIED);
          }
        });
  }

  private void perform(HealthEffect effect) {
    LanSim lan = self.lan;
    switch (effect) {
      case HealthEffect.Send(var name, var message) -> {
        LanHost to = lan.host(name);
        self.links.send(
            to,
            () -> PROBE_BYTES + message.padding().length(),
            () ->
                to.health.host.handle(
                    new HealthInput.Received(
                        self.node.id.name(), message, lan.simulation.now().toMillis())));
      }
      case HealthEffect.ProbeStore(var name, long id) -> probeStore(name, id);
      case HealthEffect.Publish(var next) -> {
        lan.simulation.note(() -> self + ": " + next);
        diagnosis = next;
        blamed.addAll(next.sick().keySet());
        self.node.setAside(next.aside(), next.silent());
        lan.hosts.forEach(lan.store::review);
      }
    }
  }
}
