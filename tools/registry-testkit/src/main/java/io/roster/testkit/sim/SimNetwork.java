package io.roster.testkit.sim;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * A simulated network. Datagrams can be delayed, lost and duplicated. A connection delivers in
 * order or breaks.
 *
 * @param <H> the key of a host, such as its name or address
 */
public final class SimNetwork<H> {

  private static final Duration LOOPBACK_DELAY = Duration.ofNanos(30_000);

  private static final Duration SYN_RETRANSMIT = Duration.ofSeconds(1);

  /** Loopback loses this share of the link's loss rate, because buffers overflow there too. */
  private static final double LOCAL_SHARE = 0.1;

  private final Simulation simulation;
  private final RandomGenerator random;

  /** Separate, so that loopback traffic does not shift the other random draws. */
  private final RandomGenerator localRandom;

  private LinkQuality link;

  /** The side of each host in a split; empty without a split. */
  private final Map<H, Integer> sides = new HashMap<>();

  private final Set<Direction<H>> cuts = new HashSet<>();

  /** When the last packet of a connection arrives. The next one must not overtake it. */
  private final Map<Direction<H>, Long> arrivals = new HashMap<>();

  /** The directions with a loss burst in progress. */
  private final Set<Direction<H>> bursts = new HashSet<>();

  private record Direction<H>(H from, H to) {}

  public SimNetwork(Simulation simulation, LinkQuality link) {
    this.simulation = simulation;
    this.random = simulation.fork();
    this.localRandom = Simulation.generator(~simulation.seed());
    this.link = link;
  }

  /** Changes delay, loss and duplication for all later packets. */
  public void behave(LinkQuality next) {
    link = next;
    bursts.clear();
  }

  public void cutOneWay(H from, H to) {
    cuts.add(new Direction<>(from, to));
  }

  public void cut(H left, H right) {
    cutOneWay(left, right);
    cutOneWay(right, left);
  }

  /** Lets hosts reach only their own side. Hosts that are not listed reach everyone. */
  public void split(Collection<? extends Collection<H>> parts) {
    sides.clear();
    int side = 0;
    for (Collection<H> part : parts) {
      for (H host : part) {
        sides.put(host, side);
      }
      side++;
    }
  }

  /** Ends every cut and split. */
  public void heal() {
    sides.clear();
    cuts.clear();
  }

  public boolean passes(H from, H to) {
    if (!cuts.isEmpty() && cuts.contains(new Direction<>(from, to))) {
      return false;
    }
    if (sides.isEmpty()) {
      return true;
    }
    var left = sides.get(from);
    var right = sides.get(to);
    return left == null || right == null || left.equals(right);
  }

  /** Sends a datagram: {@code deliver} runs zero, one or two times. */
  public void datagram(H from, H to, Runnable deliver) {
    if (!passes(from, to) || isLost(from, to)) {
      return;
    }
    simulation.after(delay(), deliver);
    if (link.duplication() > 0 && random.nextDouble() < link.duplication()) {
      simulation.after(delay(), deliver);
    }
  }

  /** Bursts start and end at random, at rates that preserve the link's average loss. */
  private boolean isLost(H from, H to) {
    if (link.burst() == 1) {
      return random.nextDouble() < link.loss();
    }
    var direction = new Direction<>(from, to);
    if (bursts.contains(direction)) {
      if (random.nextDouble() < 1 / link.burst()) {
        bursts.remove(direction);
      }
    } else if (random.nextDouble() < link.loss() / (1 - link.loss()) / link.burst()) {
      bursts.add(direction);
    }
    return bursts.contains(direction);
  }

  /** Sends a datagram over loopback, which cuts do not affect. */
  public void local(Runnable deliver) {
    if (localRandom.nextDouble() >= link.loss() * LOCAL_SHARE) {
      simulation.after(LOOPBACK_DELAY, deliver);
    }
  }

  /**
   * Sends over a connection: {@code deliver} runs once, in order. If either direction is cut,
   * {@code broken} runs after {@code timeout} instead.
   */
  public void connected(H from, H to, Duration timeout, Runnable deliver, Runnable broken) {
    var direction = new Direction<>(from, to);
    long before = arrivals.getOrDefault(direction, Long.MIN_VALUE);
    arrivals.put(direction, connected(from, to, timeout, before, deliver, broken));
  }

  /**
   * Sends over one of several independent connections between two hosts.
   *
   * @param beforeNanos the arrival time of the previous message on this connection
   * @return the arrival time of this message, or {@code beforeNanos} if it is lost
   */
  @SuppressWarnings("ParameterNumber") // the caller keeps the state of the connection
  public long connected(
      H from, H to, Duration timeout, long beforeNanos, Runnable deliver, Runnable broken) {
    if (!passes(from, to) || !passes(to, from)) {
      simulation.after(timeout, broken);
      return beforeNanos;
    }
    long resend = random.nextDouble() < link.loss() ? 200_000_000L : 0;
    long at = Math.max(simulation.nowNanos() + delay().toNanos() + resend, beforeNanos + 1);
    simulation.at(at, deliver);
    return at;
  }

  /** The duration of a TCP handshake. Each of its two packets is retransmitted if it is lost. */
  public Duration handshake() {
    var taken = delay().plus(delay());
    for (int packet = 0; packet < 2; packet++) {
      if (random.nextDouble() < link.loss()) {
        taken = taken.plus(SYN_RETRANSMIT);
      }
    }
    return taken;
  }

  /** A random one-way delay. */
  public Duration delay() {
    double tail = -Math.log(1 - random.nextDouble());
    return link.delayMin().plusNanos((long) (link.delayMean().toNanos() * tail));
  }
}
