package io.roster.testkit.shards;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.core.time.Timers;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.mail.MailMessage;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.ActivationPorts;
import io.roster.node.fleet.internal.codec.MessageCodec;
import io.roster.node.fleet.internal.mail.Addressee;
import io.roster.node.fleet.internal.store.Change;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** What the activations of a simulated node need of it. It has no limits. */
record SimPorts(SimShardNode node)
    implements ActivationPorts.Limits, ActivationPorts.Listener, ActivationPorts.Carrier, Timers {
  /** It runs no process. */
  static final ProcessSystem SYSTEM =
      ProcessSystem.builder(new NodeId(new NodeName("sim"), 1)).build();

  static final MessageCodec CODEC =
      new MessageCodec(
          MessageTypes.builder().register("bank", SimAccount.Message.class).build(), SYSTEM);

  ActivationPorts all() {
    var clocks =
        new ActivationPorts.Clocks(
            () -> Instant.ofEpochMilli(node.wallMillis()),
            () -> node.world.clock.nowNanos(),
            this,
            () -> node.world.clock.nowNanos(),
            this,
            node::nowMicros);
    return new ActivationPorts(CODEC, CODEC.warnings(), clocks, this, this, this);
  }

  @Override
  public Scheduled after(Duration delay, Runnable action) {
    if (node.world.defect == ShardsSim.Defect.LOST_TIMER && node.world.random.nextInt(10) == 0) {
      return () -> false;
    }
    return node.world.clock.after(delay, () -> node.run(action));
  }

  @Override
  public long random() {
    return node.world.random.nextLong();
  }

  @Override
  public void call(
      Addressee to,
      Function<ReplyTo<MailMessage.Answer>, ? extends MailMessage> build,
      Consumer<MailMessage.Answer> done) {
    node.world
        .bank()
        .post(new ProcessName(to.worker()), build, it -> node.run(() -> done.accept(it)));
  }

  @Override
  public void cast(Addressee to, MailMessage message) {
    node.world.bank().send(new ProcessName(to.worker()), message, null, true);
  }

  @Override
  public long fence() {
    return 1;
  }

  @Override
  public long lostUntilMillis() {
    return Long.MIN_VALUE;
  }

  @Override
  public void onStuck(ProcessName sender, Addressee to) {}

  @Override
  public void onUnreadable(ProcessName worker, String problem) {
    throw new AssertionError("expected a readable message for " + worker + ", got: " + problem);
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
    // A worker that runs on every side may meet a row of the other side, which it has not read.
    boolean mayMeetRow =
        result == Change.Result.CONFLICT
            && node.world.plan.isInMemory()
            && !node.world.plan.isExclusive()
            && node.memory().merges > 0;
    if (!mayMeetRow && !node.world.lost(worker.name())) {
      throw new AssertionError("expected no " + result + " without a loss, for " + worker.name());
    }
  }
}
