package io.roster.testkit.gossip;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Host;
import io.roster.core.machine.Machine;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.internal.swim.Swim;
import io.roster.testkit.sim.SimScheduler;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of a simulated node: the production machine and host on a simulated scheduler.
 */
public final class SimNode {
  /** The capacity of the socket buffers, in messages. */
  private static final int BUFFERED_MAX = 2_000;

  private final GossipSim cluster;
  private final Swim swim;
  private final NodeId id;
  private final InetSocketAddress address;
  private final SimScheduler scheduler;
  private final Host<GossipInput, GossipEffect> host;
  private final Queue<GossipInput> unread = new ArrayDeque<>();
  private final Queue<GossipEffect> unsent = new ArrayDeque<>();
  private State state = State.RUNNING;
  private int queued;
  private long steppedAtNanos;
  private long lastAccepted;
  private long packets;
  private long bytes;

  public enum State {
    RUNNING,
    PAUSED,
    /** All traffic is buffered, but timers run. */
    BLOCKED,
    /** Incoming traffic is buffered. */
    DEAF,
    /** Outgoing traffic is buffered. */
    MUTE,
    /** The process has exited, and the host refuses connections. */
    KILLED,
    /** The host is down. */
    CRASHED,
    LEFT;

    boolean isAlive() {
      return this != KILLED && this != CRASHED && this != LEFT;
    }
  }

  SimNode(GossipSim cluster, Swim swim) {
    this.cluster = cluster;
    this.swim = swim;
    this.id = swim.self().id();
    this.address = swim.self().gossipAddress();
    // Like System.nanoTime, each clock has an arbitrary origin.
    this.scheduler = new SimScheduler(cluster.simulation(), (long) id.hashCode() << 29);
    this.host = new Host<>(new ObservedSwim(), scheduler, effect -> cluster.perform(this, effect));
  }

  public NodeId id() {
    return id;
  }

  public NodeName name() {
    return id.name();
  }

  public InetSocketAddress address() {
    return address;
  }

  public Swim swim() {
    return swim;
  }

  public State state() {
    return state;
  }

  public boolean isRunning() {
    return state == State.RUNNING;
  }

  /** Passes an input to the machine, or a tick if it is null. */
  List<GossipEffect> step(@Nullable GossipInput input, long nowNanos) {
    return input == null ? swim.tick(nowNanos) : swim.handle(input, nowNanos);
  }

  long nowNanos() {
    return scheduler.nowNanos();
  }

  /** The time that the machine received with its last input. */
  long steppedAtNanos() {
    return steppedAtNanos;
  }

  /** Also compares the address, which distinguishes duplicates but is not in the digest. */
  boolean seesAlive(SimNode other) {
    return swim.member(other.name())
        .filter(row -> row.id().equals(other.id) && row.gossipAddress().equals(other.address))
        .filter(row -> row.state() == MemberState.ALIVE)
        .isPresent();
  }

  /** Bytes sent and received in datagrams and streams. */
  long bytes() {
    return bytes;
  }

  long packets() {
    return packets;
  }

  void countBytes(int size) {
    bytes += size;
  }

  void countPacket(int size) {
    packets++;
    bytes += size;
  }

  /** Accepted streams have negative numbers. */
  long nextAccepted() {
    return --lastAccepted;
  }

  /** Handles an input now, or buffers it until the node's fault ends. */
  public void input(GossipInput input) {
    if (queued < BUFFERED_MAX) {
      queued++;
      scheduler.deliver(
          () -> {
            queued--;
            host.handle(input);
          });
    }
  }

  /** Handles an input from the network. */
  void receive(GossipInput input) {
    if (state != State.BLOCKED && state != State.DEAF) {
      input(input);
    } else if (unread.size() < BUFFERED_MAX) {
      unread.add(input);
    }
  }

  boolean canSend() {
    return state != State.BLOCKED && state != State.MUTE;
  }

  void holdBack(GossipEffect effect) {
    if (unsent.size() < BUFFERED_MAX) {
      unsent.add(effect);
    }
  }

  void become(State next) {
    state = next;
    switch (next) {
      case PAUSED -> scheduler.pause();
      case KILLED, CRASHED, LEFT -> {
        scheduler.crash();
        cluster.ended(this);
      }
      case RUNNING -> {
        scheduler.resume();
        while (!unsent.isEmpty()) {
          cluster.perform(this, unsent.remove());
        }
        while (!unread.isEmpty()) {
          input(unread.remove());
        }
      }
      case BLOCKED, DEAF, MUTE -> {}
    }
  }

  /** Routes every step through the cluster's clock, driver and observers. */
  private final class ObservedSwim implements Machine<GossipInput, GossipEffect> {
    @Override
    public List<GossipEffect> handle(@Nullable GossipInput input, long nowNanos) {
      steppedAtNanos = cluster.clockNanos(SimNode.this);
      return cluster.drive(SimNode.this, input, steppedAtNanos);
    }

    @Override
    public List<GossipEffect> tick(long nowNanos) {
      return handle(null, nowNanos);
    }

    @Override
    public long wakeNanos() {
      long due = swim.wakeNanos();
      return due == NEVER ? NEVER : due + nowNanos() - cluster.clockNanos(SimNode.this);
    }
  }
}
