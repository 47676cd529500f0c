package io.roster.testkit.gossip;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.testkit.sim.SimNetwork;
import io.roster.testkit.sim.Simulation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One run of a scenario with one seed. */
public final class Trial {

  private static final Duration WARM_UP = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** Up to this many nodes, views are compared row by row and not only by digest. */
  private static final int ROWS_COMPARED = 100;

  private final TrialOptions options;
  private final Simulation simulation;
  private final SimNetwork<InetSocketAddress> network;
  private final GossipSim cluster;

  private final Map<NodeId, Set<NodeName>> awaited = new LinkedHashMap<>();

  private final Map<NodeId, Long> seenMicros = new HashMap<>();
  private final Set<NodeId> slow = new HashSet<>();
  private long watchedFromNanos;
  private long falsePositives;
  private long falseAtHealthy;
  private long slowDeaths;
  private List<Long> largerMillis = List.of();
  private List<Long> smallerMillis = List.of();
  private List<Long> healMillis = List.of();

  public Trial(TrialOptions options, long seed) {
    this.options = options;
    this.simulation = new Simulation(seed);
    this.cluster = new GossipSim(simulation, options.link(), options.gossip());
    this.network = cluster.network();
  }

  public TrialResult run() {
    if (options.bytesCounted()) {
      cluster.observe(new GossipInvariants(cluster));
    } else {
      cluster.countNoBytes();
    }
    cluster.observe(this::observe);
    cluster.startJoined(options.nodes());
    simulation.runFor(WARM_UP);
    switch (options.scenario()) {
      case QUIET -> {}
      case CRASH -> removeOne(cluster::crash);
      case KILL -> removeOne(cluster::kill);
      case LEAVE -> removeOne(cluster::leave);
      case CUT -> cut();
      case ONE_WAY -> oneWay();
      case PARTIAL -> network.cut(GossipSim.address(0), GossipSim.address(1));
      case SLOW -> slow();
      case STARVED -> starved();
      case RESTART -> restart();
    }
    return measure(
        switch (options.scenario()) {
          case QUIET, ONE_WAY, PARTIAL, SLOW, STARVED -> options.hold();
          case CRASH, KILL, LEAVE, CUT, RESTART -> Duration.ZERO;
        });
  }

  private void removeOne(Consumer<SimNode> end) {
    var victim = cluster.node("n" + (options.nodes() / 2));
    // Randomizes the time of the fault relative to the probes.
    simulation.runFor(Duration.ofMillis(simulation.random().nextLong(1_000)));
    end.accept(victim);
    for (SimNode node : cluster.nodes()) {
      if (!node.equals(victim)) {
        await(node, Set.of(victim.name()));
      }
    }
    watch();
  }

  private void cut() {
    var smaller = nodes(0, options.affected());
    var larger = nodes(options.affected(), options.nodes());
    simulation.runFor(Duration.ofMillis(simulation.random().nextLong(1_000)));
    network.split(List.of(addresses(smaller), addresses(larger)));
    smaller.forEach(node -> await(node, names(larger)));
    larger.forEach(node -> await(node, names(smaller)));
    long from = simulation.nowNanos();
    watch();
    long left = options.hold().toNanos() - (simulation.nowNanos() - from);
    simulation.runFor(Duration.ofNanos(Math.max(0, left)));
    largerMillis = List.of(last(larger));
    smallerMillis = List.of(last(smaller));
    network.heal();
    healMillis = List.of(converge());
  }

  private void oneWay() {
    var mute = cluster.node("n0");
    nodes(1, 1 + options.nodes() / 2)
        .forEach(node -> network.cutOneWay(mute.address(), node.address()));
  }

  /** All slow nodes are blocked at the same times, as in the Lifeguard paper. */
  private void slow() {
    for (SimNode node : nodes(0, options.affected())) {
      slow.add(node.id());
      stall(node, simulation.nowNanos() + options.hold().toNanos());
    }
  }

  private void stall(SimNode node, long untilNanos) {
    if (simulation.nowNanos() < untilNanos) {
      var anomaly = options.anomaly();
      cluster.hold(node, SimNode.State.BLOCKED, anomaly.blocked());
      simulation.after(anomaly.blocked().plus(anomaly.runs()), () -> stall(node, untilNanos));
    }
  }

  private void starved() {
    long until = simulation.nowNanos() + options.hold().toNanos();
    for (SimNode node : cluster.nodes()) {
      slow.add(node.id());
      starve(node, until);
    }
  }

  /** Pauses follow a power law with a median of one fiftieth of the maximum. */
  private void starve(SimNode node, long untilNanos) {
    if (simulation.nowNanos() < untilNanos) {
      double longest = options.anomaly().blocked().toNanos();
      double runs = options.anomaly().runs().toNanos();
      var wait =
          Duration.ofNanos((long) (longest * Math.pow(simulation.random().nextDouble(), 5.64)) + 1);
      var turn = Duration.ofNanos((long) (2 * runs * simulation.random().nextDouble()) + 1);
      cluster.pause(node, wait);
      simulation.after(wait.plus(turn), () -> starve(node, untilNanos));
    }
  }

  private void restart() {
    for (SimNode node : List.copyOf(cluster.nodes())) {
      cluster.restart(node, List.of(GossipSim.address(0), GossipSim.address(1)));
    }
    healMillis = List.of(converge());
  }

  /** Runs for {@code more} and measures the load during that time. */
  private TrialResult measure(Duration more) {
    long from = simulation.nowNanos();
    long bytes = cluster.nodes().stream().mapToLong(SimNode::bytes).sum();
    long packets = cluster.nodes().stream().mapToLong(SimNode::packets).sum();
    simulation.runFor(more.isZero() ? Duration.ofSeconds(1) : more);
    double nodeSeconds = (simulation.nowNanos() - from) / 1e9 * options.nodes();
    return new TrialResult(
        simulation.seed(),
        seenMicros.values().stream().sorted().toList(),
        largerMillis,
        smallerMillis,
        falsePositives,
        falseAtHealthy,
        slowDeaths,
        (cluster.nodes().stream().mapToLong(SimNode::bytes).sum() - bytes) / nodeSeconds,
        (cluster.nodes().stream().mapToLong(SimNode::packets).sum() - packets) / nodeSeconds,
        healMillis);
  }

  private void observe(SimNode node, @Nullable GossipInput input, List<GossipEffect> effects) {
    for (GossipEffect effect : effects) {
      if (effect instanceof GossipEffect.Announce(MemberEvent.Down(var member))) {
        classifyDeath(node, member.id(), member.state());
        var missing = awaited.get(node.id());
        if (missing != null && missing.remove(member.id().name()) && missing.isEmpty()) {
          awaited.remove(node.id());
          seenMicros.put(node.id(), (simulation.nowNanos() - watchedFromNanos) / 1_000);
        }
      }
    }
  }

  private void classifyDeath(SimNode observer, NodeId about, MemberState state) {
    var subject = cluster.node(about.name().value());
    if (state != MemberState.DEAD || !subject.id().equals(about)) {
      return;
    }
    if (slow.contains(about) && options.scenario() != Scenario.STARVED) {
      slowDeaths++;
    } else if (isAlive(subject)
        && network.passes(observer.address(), subject.address())
        && network.passes(subject.address(), observer.address())) {
      falsePositives++;
      if (!slow.contains(observer.id())) {
        falseAtHealthy++;
      }
    }
  }

  /** A node that waits for the CPU counts as alive. */
  private static boolean isAlive(SimNode subject) {
    return subject.isRunning() || subject.state() == SimNode.State.PAUSED;
  }

  private void await(SimNode observer, Set<NodeName> names) {
    awaited.put(observer.id(), new HashSet<>(names));
  }

  private void watch() {
    watchedFromNanos = simulation.nowNanos();
    simulation.runUntil("detected by all", TIMEOUT, awaited::isEmpty);
  }

  private long converge() {
    // Comparing all views after every event would cost more than the events.
    long from = simulation.nowNanos();
    while (!cluster.isConverged()) {
      if (simulation.nowNanos() - from > TIMEOUT.toNanos()) {
        throw simulation.failure("still not converged after " + TIMEOUT, null);
      }
      simulation.runFor(Duration.ofMillis(20));
    }
    long took = (simulation.nowNanos() - from) / 1_000_000;
    if (options.bytesCounted() && options.nodes() <= ROWS_COMPARED) {
      ConvergenceCheck.check(cluster);
    }
    return took;
  }

  private long last(List<SimNode> observers) {
    return observers.stream()
        .mapToLong(node -> seenMicros.getOrDefault(node.id(), 0L) / 1_000)
        .max()
        .orElse(0);
  }

  private List<SimNode> nodes(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> cluster.node("n" + i)).toList();
  }

  private static List<InetSocketAddress> addresses(List<SimNode> nodes) {
    return nodes.stream().map(SimNode::address).toList();
  }

  private static Set<NodeName> names(List<SimNode> nodes) {
    return new HashSet<>(nodes.stream().map(SimNode::name).toList());
  }
}
