package io.roster.testkit.quorum;

import io.roster.net.membership.internal.swim.Swim;
import io.roster.testkit.sim.SimScheduler;
import java.util.function.IntSupplier;

/** The machine of a node in a {@link LanSim}, with the faults of its network card. */
final class LanHost {
  static final long LOST = -1;

  private static final int HEADER_BYTES = 66;
  private static final int SMALL_BYTES_MAX = 1_000;
  private static final long QUEUE_NANOS_MAX = 400 * SimCluster.MILLI;

  final LanSim lan;
  final SimQuorumNode node;

  /** Runs gossip, the detector, the links and the name store. */
  final DriftingScheduler thread;

  final LanGossip gossip;
  final LanLinks links;
  final LanHealth health;

  double loss;
  int delayMillis;
  boolean isDeaf;
  boolean isMute;
  boolean dropsUdp;
  boolean dropsLarge;

  /** For both directions together. With zero there is no limit. */
  long bitsPerSecond;

  private long idleNanos;

  LanHost(LanSim lan, SimQuorumNode node, Swim swim) {
    this.lan = lan;
    this.node = node;
    thread = new DriftingScheduler(new SimScheduler(lan.simulation), 1, 0, () -> node.taskTime);
    gossip = new LanGossip(this, swim);
    links = new LanLinks(this);
    health = new LanHealth(this);
  }

  void setCut(boolean isCut) {
    isDeaf = isCut;
    isMute = isCut;
  }

  void pause(long millis) {
    Runnable resume = node.pause();
    thread.thread().pause();
    lan.after(millis, resume);
    lan.after(millis, thread.thread()::resume);
  }

  /** Ends the process. The kernel closes its connections, and refuses new ones. */
  void kill() {
    node.crash();
    thread.thread().crash();
    links.closeAll();
  }

  boolean reaches(LanHost to) {
    return !isMute && !to.isDeaf;
  }

  /** Encodes only if a fault depends on the size. */
  int measure(LanHost to, IntSupplier bytes) {
    return dropsLarge || to.dropsLarge || bitsPerSecond + to.bitsPerSecond > 0
        ? bytes.getAsInt()
        : 100;
  }

  /** Sends a packet. Returns when it arrives, or {@link #LOST}. */
  long transmit(LanHost to, int bytes) {
    long nanos = lan.simulation.nowNanos() + lan.random.nextLong(100_000, 1_000_000);
    if (to == this) {
      return nanos;
    }
    return reaches(to) ? to.pass(pass(nanos, bytes), bytes) : LOST;
  }

  private long pass(long nanos, int bytes) {
    if (nanos == LOST
        || (loss > 0 && lan.random.nextDouble() < loss)
        || (dropsLarge && bytes > SMALL_BYTES_MAX)
        || idleNanos - nanos > QUEUE_NANOS_MAX) {
      return LOST;
    }
    if (bitsPerSecond > 0) {
      idleNanos =
          Math.max(idleNanos, nanos) + 8_000_000_000L * (HEADER_BYTES + bytes) / bitsPerSecond;
    }
    return Math.max(idleNanos, nanos) + delayMillis * SimCluster.MILLI;
  }

  @Override
  public String toString() {
    return node.id.toString();
  }
}
