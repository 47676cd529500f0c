package io.roster.testkit.shards;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.store.Ownership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A message on its way through simulated nodes and links. */
abstract class RoutedEnvelope implements ShardEnvelope {
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();

  final ShardsSim world;
  final SimShardNode sender;
  final boolean isCall;
  private final ProcessName worker;
  private final Kind kind;
  private final long dueNanos;
  private final List<SimShardNode.Wire> crossed = new ArrayList<>();

  /** The node whose router has it. */
  private SimShardNode router;

  SimShardNode at;

  /** The process that has it. */
  @Nullable SimProcess receiver;

  /** Whether a worker has taken it from its mailbox. */
  boolean isTaken;

  private boolean isDropped;

  RoutedEnvelope(SimShardNode sender, ProcessName worker, Kind kind, boolean isCall) {
    this.sender = sender;
    this.worker = worker;
    this.kind = kind;
    this.isCall = isCall;
    world = sender.world;
    router = sender;
    at = sender;
    dueNanos = world.simulation.nowNanos() + TIMEOUT_NANOS;
  }

  /** What the worker gets. */
  abstract Object body();

  /** Whether a monitor of its caller would fire. */
  boolean isLost() {
    return isDropped
        || !at.isAlive
        || (receiver != null && !receiver.isAlive())
        || crossed.stream().anyMatch(wire -> wire.isBroken);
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
  public boolean transmit(Ownership ownership) {
    return travel(
        ownership.owner().orElseThrow(),
        ownership,
        () -> {
          if (!at.shards.offer(ownership.shard(), ownership.term(), this)) {
            giveBack(ownership);
          }
        });
  }

  @Override
  public void deliver(Pid process) {
    receiver = at.processes.get(process);
    if (receiver == null) {
      isDropped = true;
    } else {
      receiver.deliver(this);
    }
  }

  @Override
  public void giveBack(Ownership ownership) {
    Runnable back = () -> at.router.onReturned(ownership.shard(), ownership.term(), this);
    if (at.equals(router)) {
      back.run();
    } else {
      isDropped |= !travel(router.id, ownership, back);
    }
  }

  void forward(Ownership ownership, Pid successor) {
    Runnable arrival =
        () -> {
          router = at;
          deliver(successor);
        };
    isDropped |= !travel(successor.node(), ownership, arrival);
  }

  private boolean travel(NodeId to, Ownership ownership, Runnable arrival) {
    Optional.ofNullable(at.links.get(to)).ifPresent(crossed::add);
    return at.send(
        to,
        ownership.shard(),
        node -> {
          at = node;
          arrival.run();
        });
  }
}
