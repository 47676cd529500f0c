package io.roster.testkit.shards;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.store.Header;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request of a simulated caller: it appends an entry, reads, wakes or stops. */
final class SimEnvelope implements ShardEnvelope {

  static final char READ = 0;

  private static final long TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

  final char entry;
  final boolean isCall;
  final SimShardNode sender;
  private final ShardsSim world;
  private final ProcessName worker;
  private final Kind kind;
  private final Ledger.Stored atCall;
  private final long dueNanos;

  /** The node whose router has it, and the node where it is. */
  SimShardNode router;

  SimShardNode at;

  /** That of the worker that has it. */
  Executor output = Runnable::run;

  boolean isAnswered;
  String reply = "";
  @Nullable CallFailure failure;

  SimEnvelope(SimShardNode sender, ProcessName worker, Kind kind, char entry, boolean isCall) {
    this.sender = sender;
    this.worker = worker;
    this.kind = kind;
    this.entry = entry;
    this.isCall = isCall;
    world = sender.world;
    router = sender;
    at = sender;
    atCall = world.ledger.of(worker);
    dueNanos = world.simulation.nowNanos() + TIMEOUT_NANOS;
  }

  @Override
  public ProcessName worker() {
    return worker;
  }

  @Override
  public Kind kind() {
    return kind;
  }

  @Override
  public String type() {
    return "";
  }

  @Override
  public boolean isDue() {
    return world.simulation.nowNanos() >= dueNanos;
  }

  @Override
  public boolean transmit(Header ownership) {
    return router.send(
        ownership.owner().orElseThrow(),
        ownership.shard(),
        owner -> {
          at = owner;
          if (!owner.offer(ownership, this)) {
            giveBack(ownership);
          }
        });
  }

  @Override
  public void deliver(Pid process) {
    if (kind != Kind.MESSAGE) {
      isAnswered = true;
    } else {
      at.deliver(process, this);
    }
  }

  @Override
  public void giveBack(Header ownership) {
    Consumer<SimShardNode> back =
        node -> {
          at = node;
          node.router.onReturned(ownership.shard(), ownership.term(), this);
        };
    if (at.equals(router)) {
      back.accept(router);
    } else {
      var _ = at.send(router.id, ownership.shard(), back);
    }
  }

  @Override
  public void fail(CallFailure why) {
    world.simulation.note(() -> "%s: %s fails: %s".formatted(at, this, why));
    failure = why;
    if (entry != READ && isCall) {
      world.ledger.onRefused(worker, entry);
    }
  }

  void reply(String state) {
    isAnswered = true;
    reply = state;
    world.ledger.onReply(worker, atCall, state);
  }

  @Override
  public String toString() {
    return "%s %d for %s".formatted(kind, (int) entry, worker);
  }
}
