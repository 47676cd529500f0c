package io.roster.testkit.shards;

import com.google.common.reflect.Reflection;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.time.Timers;
import io.roster.net.codec.MessageTypes;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.ActivationPorts;
import io.roster.node.fleet.internal.codec.MessageCodec;
import io.roster.node.fleet.internal.codec.TypeWarnings;
import io.roster.node.fleet.internal.store.Change;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** What the activations of a simulated node need of it. It has no limits. */
record SimPorts(SimShardNode node)
    implements ActivationPorts.Limits, ActivationPorts.Listener, Timers {
  /** It runs no process. */
  private static final ProcessSystem SYSTEM =
      ProcessSystem.builder(new NodeId(new NodeName("sim"), 1)).build();

  static final MessageCodec CODEC = MessageCodec.of(MessageTypes.standard(), SYSTEM);

  ActivationPorts all() {
    var clocks =
        new ActivationPorts.Clocks(
            () -> Instant.ofEpochMilli(node.nowMicros() / 1_000),
            node::nowNanos,
            this,
            node::nowNanos,
            this,
            node::nowMicros);
    var carrier =
        Reflection.newProxy(
            ActivationPorts.Carrier.class,
            (_, method, _) -> {
              throw new AssertionError("expected no mail, got: " + method);
            });
    return new ActivationPorts(CODEC, TypeWarnings.of(SYSTEM), clocks, this, carrier, this);
  }

  @Override
  public Scheduled after(Duration delay, Runnable action) {
    var isPending = new AtomicBoolean(true);
    node.world.simulation.after(
        delay,
        () -> {
          if (isPending.getAndSet(false)) {
            node.run(action);
          }
        });
    return () -> isPending.getAndSet(false);
  }

  @Override
  public Optional<String> refuseChange(int bytesBefore, int bytesAfter) {
    return Optional.empty();
  }

  @Override
  public Optional<String> acquireId(WorkerType<?, ?, ?> type) {
    return Optional.empty();
  }

  @Override
  public void releaseId(WorkerType<?, ?, ?> type) {}

  @Override
  public Optional<String> outage() {
    return Optional.empty();
  }

  @Override
  public void onRejected(Activation worker, Change.Result result) {
    if (!node.world.lost(worker.name())) {
      throw new AssertionError("expected no " + result + " without a loss, for " + worker.name());
    }
  }
}
