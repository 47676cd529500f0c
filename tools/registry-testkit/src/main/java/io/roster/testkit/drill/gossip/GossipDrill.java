package io.roster.testkit.drill.gossip;

import io.roster.core.internal.patience.PatientTests;
import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.cluster.ChildProcesses;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.drill.Split;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Injects a fault into nodes that run only gossip, for several rounds, and checks their reports.
 */
public final class GossipDrill {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration CALM_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration DETECTION_TIMEOUT = Duration.ofSeconds(30);

  /** How long a round continues after all nodes have recovered. */
  private static final Duration LINGER = Duration.ofSeconds(2);

  private static final Poll POLL = Poll.everyMillis(20);
  private static final int BUSY_PER_CORE = 2;

  private final GossipDrillOptions options;
  private final NetnsHosts hosts;
  private final Consumer<String> progress;
  private final List<JvmNode> nodes = new ArrayList<>();
  private final Sightings sightings = new Sightings();

  /** The reports that belong to the start or to a finished round. */
  private final Set<Sighting> checked = new HashSet<>();

  private GossipDrill(GossipDrillOptions options, NetnsHosts hosts, Consumer<String> progress) {
    this.options = options;
    this.hosts = hosts;
    this.progress = progress;
  }

  /**
   * Throws {@link IllegalStateException} if namespaces are unavailable or the nodes do not start.
   * With {@code isIpv6}, the namespaces have only IPv6.
   */
  public static GossipVerdict run(
      GossipDrillOptions options, boolean isIpv6, Path logs, Consumer<String> progress)
      throws IOException, InterruptedException {
    progress.accept("starting %d nodes".formatted(options.nodes()));
    try (var hosts = new NetnsHosts(options.nodes(), logs, isIpv6)) {
      return new GossipDrill(options, hosts, progress).rounds();
    }
  }

  private GossipVerdict rounds() throws IOException, InterruptedException {
    IntStream.rangeClosed(1, options.nodes()).forEach(number -> nodes.add(start(number)));
    for (var node : nodes) {
      node.awaitReady(START_TIMEOUT);
    }
    if (!POLL.until(START_TIMEOUT, this::allAlive)) {
      throw new IllegalStateException("the nodes did not form a cluster within two minutes");
    }
    // New JVMs compete for the CPU and run interpreted code, which must not count against a round.
    progress.accept(
        "waiting for %s s without suspicions".formatted(options.calm().toMillis() / 1_000.0));
    awaitCalm();
    checked.addAll(sightings.since(Long.MIN_VALUE));
    int startDeaths = (int) checked.stream().filter(it -> it.kind() == Sighting.Kind.DOWN).count();
    var results = new ArrayList<GossipChecker.RoundResult>();
    for (int round = 0; round < options.rounds(); round++) {
      awaitCalm();
      var result = GossipChecker.check(options, round(round));
      result.complaints().forEach(complaint -> progress.accept("complaint: " + complaint));
      results.add(result);
    }
    return new GossipVerdict(options, startDeaths, results);
  }

  private JvmNode start(int number) {
    var arguments = new ArrayList<>(List.of("n" + number, hosts.network().address(number)));
    arguments.addAll(List.of(String.valueOf(NetnsHosts.GOSSIP_PORT), hosts.secret().toString()));
    arguments.addAll(hosts.addresses());
    var launch =
        JvmLaunch.of("n" + number, GossipNodeMain.class.getName(), arguments).withSmallJvm(64);
    // A kill is detected by its closed port, so its test need not take a starved node for dead.
    if (options.fault() == GossipFault.KILL) {
      launch = launch.withJvmOptions(List.of(PatientTests.jvmOption()));
    }
    return hosts.start(
        number, launch, line -> AgentLine.parse(line).ifPresent(it -> sightings.add(number, it)));
  }

  private void awaitCalm() throws InterruptedException {
    if (!POLL.until(CALM_TIMEOUT, () -> allAlive() && sightings.isStableFor(options.calm()))) {
      throw new IllegalStateException(
          "the nodes keep suspecting each other without a fault; this machine may be too busy");
    }
  }

  private Round round(int number) throws IOException, InterruptedException {
    progress.accept("injecting the fault: " + describe(number));
    long began;
    try (var busyLoops = ChildProcesses.open()) {
      began = System.nanoTime();
      inject(number, busyLoops);
      TimeUnit.NANOSECONDS.sleep(began + options.hold().toNanos() - System.nanoTime());
    }
    // Collect these first, because a restart removes the node's earlier reports.
    var before =
        sightings.since(Long.MIN_VALUE).stream()
            .filter(sighting -> sighting.atNanos() < began && !checked.contains(sighting))
            .toList();
    progress.accept("ending the fault");
    long ended = recover(options.victim(number));
    boolean recovered = POLL.until(DETECTION_TIMEOUT, this::allAlive);
    Thread.sleep(LINGER);
    // A starved node may be a suspect just now. If that ends in a death, the reports include it.
    boolean whole = recovered && POLL.until(DETECTION_TIMEOUT, this::allAlive);
    var during = sightings.since(began);
    checked.addAll(before);
    checked.addAll(during);
    return new Round(number, began, ended, before, during, whole);
  }

  private String describe(int round) {
    var targets =
        options.fault() == GossipFault.PARTIAL ? options.pair(round) : options.smallerSide(round);
    return options.fault() + (targets.isEmpty() ? "" : ", nodes " + targets);
  }

  private void inject(int round, ChildProcesses busyLoops)
      throws IOException, InterruptedException {
    int victim = options.victim(round);
    var split = new Split(List.of(options.smallerSide(round), options.largerSide(round)));
    switch (options.fault()) {
      case KILL -> {
        nodes.get(victim - 1).kill();
        if (POLL.until(DETECTION_TIMEOUT, () -> sightings.downCount(victim) == nodes.size() - 1)) {
          progress.accept("all other nodes have detected the failure");
        }
      }
      case STOP -> nodes.get(victim - 1).pause();
      case CUT -> hosts.split(split);
      case ONEWAY -> hosts.split(split.oneWay());
      case PARTIAL -> hosts.network().split(options.pair(round).stream().map(List::of).toList());
      case BUSY -> {
        for (int i = 0; i < BUSY_PER_CORE * Runtime.getRuntime().availableProcessors(); i++) {
          var _ = busyLoops.start(new ProcessBuilder("sh", "-c", "while :; do :; done"));
        }
      }
    }
  }

  /** Ends the fault, and returns the time from which recovery is measured. */
  private long recover(int victim) throws InterruptedException {
    switch (options.fault()) {
      case KILL -> {
        sightings.removeReportsOf(victim);
        nodes.set(victim - 1, start(victim));
        nodes.get(victim - 1).awaitReady(START_TIMEOUT);
      }
      case STOP -> {
        long nanos = System.nanoTime();
        nodes.get(victim - 1).resume();
        return nanos;
      }
      case CUT, ONEWAY, PARTIAL -> hosts.heal();
      case BUSY -> {}
    }
    return System.nanoTime();
  }

  private boolean allAlive() {
    return sightings.allAlive(options.nodes());
  }
}
