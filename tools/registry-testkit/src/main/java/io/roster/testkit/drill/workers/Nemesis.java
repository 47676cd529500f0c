package io.roster.testkit.drill.workers;

import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.drill.internal.DrillTask;
import io.roster.testkit.drill.internal.workers.CpuTimes;
import io.roster.testkit.drill.internal.workers.WorkerCluster;
import io.roster.testkit.drill.workers.Step.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Injects faults one at a time, and waits for the cluster to recover from each. Not thread-safe.
 */
final class Nemesis {

  private static final Duration WARM_UP = Duration.ofSeconds(5);
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(60);
  private static final int STEAL_PERCENT_MIN = 3;
  private static final int BUSY_PERCENT_MIN = 90;

  /** The longest time from the start of a drain to the kill of its target. */
  private static final Duration DRAIN_MAX = Duration.ofMillis(500);

  private final WorkerCluster cluster;
  private final DrillDatabase database;
  private final WorkerDrillOptions options;
  private final Random random;
  private final Consumer<String> progress;
  private final List<Step> steps = new ArrayList<>();
  private int faults;

  /** Waits until the clients work again after a fault, and describes what they have seen. */
  @FunctionalInterface
  interface Recovery {
    String await(long faultNanos) throws InterruptedException;
  }

  Nemesis(
      WorkerCluster cluster,
      DrillDatabase database,
      WorkerDrillOptions options,
      Consumer<String> progress) {
    this.cluster = cluster;
    this.database = database;
    this.options = options;
    this.random = new Random(options.seed());
    this.progress = progress;
  }

  List<Step> steps() {
    return List.copyOf(steps);
  }

  int faults() {
    return faults;
  }

  /** Starts the traffic, and lets it run without a fault. */
  void warmUp(DrillTask traffic) throws InterruptedException {
    step(Kind.WARM_UP, "clients begin to write");
    traffic.run();
    Thread.sleep(WARM_UP);
  }

  /**
   * Injects all faults in random order, in rounds, until the time is up. Throws {@link
   * IllegalStateException} if the cluster does not recover from one.
   */
  void injectFaults(Recovery recovery) throws InterruptedException {
    long began = System.nanoTime();
    var order = new ArrayList<WorkerFault>();
    while (faults < options.faults().size()
        || System.nanoTime() - began < options.time().toNanos()) {
      if (order.isEmpty()) {
        order.addAll(options.faults());
        Collections.shuffle(order, random);
      }
      long beginNanos = System.nanoTime();
      var cpu = CpuTimes.read();
      faults++;
      inject(order.removeFirst());
      progress.accept("  recovered: " + recovery.await(beginNanos) + cpuSince(cpu));
    }
  }

  /** Explains late answers. */
  private static String cpuSince(CpuTimes before) {
    var now = CpuTimes.read();
    long busy = now.percentBusySince(before);
    long stolen = now.percentStolenSince(before);
    return (busy < BUSY_PERCENT_MIN ? "" : " (CPU busy: %d %%)".formatted(busy))
        + (stolen < STEAL_PERCENT_MIN ? "" : " (CPU steal: %d %%)".formatted(stolen));
  }

  private void inject(WorkerFault fault) throws InterruptedException {
    var nodes = new ArrayList<>(cluster.running());
    Collections.shuffle(nodes, random);
    int victim = nodes.getFirst();
    switch (fault) {
      case PAUSE -> pause(victim);
      case KILL -> {
        kill(victim);
        replace(List.of(victim));
      }
      case SIGTERM -> {
        leave(victim);
        replace(List.of(victim));
      }
      case DRAIN_KILL -> drainAndKill(victim, nodes.subList(1, nodes.size()));
      case JOIN -> {
        replace(List.of(options.joiner()));
        leave(options.joiner());
      }
      case ROLLING -> restartEach(nodes);
      case SPLIT -> split(nodes);
      case LINK -> breakLink(victim, nodes.get(1));
      case KILL_ALL -> killAll(nodes);
      case STORE_KILL -> killStore();
      case STORE_FAILOVER -> failOver();
      case STORE_CUT -> cutStore(victim);
      case FILL -> fillAndKill(victim, nodes.get(1));
    }
    cluster.awaitRecovery();
    database.requireNotGoneBack();
  }

  private void pause(int victim) throws InterruptedException {
    var node = cluster.node(victim);
    step(Kind.PAUSE, "pausing n%d".formatted(victim));
    node.pause();
    hold();
    step(Kind.RESUME, "resuming n%d".formatted(victim));
    node.resume();
  }

  private void kill(int victim) throws InterruptedException {
    step(Kind.KILL, "kill -9 of n" + victim);
    cluster.kill(victim);
  }

  private void leave(int leaver) throws InterruptedException {
    step(Kind.LEAVE, "n%d leaves".formatted(leaver));
    awaitExit(leaver, cluster.leave(leaver));
  }

  /** Waits only for readiness between two nodes, as Kubernetes does. */
  private void restartEach(List<Integer> nodes) throws InterruptedException {
    for (int number : nodes) {
      step(Kind.ROLLING, "n%d restarts".formatted(number));
      awaitExit(number, cluster.leave(number));
      cluster.start(number);
      cluster.awaitReady(number);
    }
    cluster.awaitPlacement();
  }

  /** Of two nodes in memory, only the older one may go on alone. Two voters could be a majority. */
  private void drainAndKill(int leaver, List<Integer> others) throws InterruptedException {
    boolean isPair = others.size() == 2 && database.url().isEmpty();
    int victim = isPair ? cluster.youngestOf(others) : others.getFirst();
    if (Math.max(leaver, victim) <= options.voters()) {
      victim = options.nodes();
    }
    step(Kind.LEAVE, "n%d leaves".formatted(leaver));
    var leaving = cluster.leave(leaver);
    Thread.sleep(between(Duration.ZERO, DRAIN_MAX));
    kill(victim);
    awaitExit(leaver, leaving);
    replace(List.of(leaver, victim));
  }

  private static void awaitExit(int number, JvmNode node) throws InterruptedException {
    try {
      var _ = node.awaitExit(LEAVE_TIMEOUT);
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "n%d has not left within %d s".formatted(number, LEAVE_TIMEOUT.toSeconds()), e);
    }
  }

  /** Waits for recovery first, so that a new node cannot hide a failure to recover without it. */
  private void replace(List<Integer> missing) throws InterruptedException {
    cluster.awaitRecovery();
    for (int number : missing) {
      step(Kind.JOIN, "n%d starts".formatted(number));
      cluster.start(number);
      cluster.awaitReady(number);
      cluster.awaitPlacement();
    }
  }

  private void split(List<Integer> nodes) throws InterruptedException {
    int smaller = 1 + random.nextInt(nodes.size() / 2);
    var sides = List.of(nodes.subList(smaller, nodes.size()), nodes.subList(0, smaller));
    step(Kind.SPLIT, "cutting the network between %s and %s".formatted(sides.get(0), sides.get(1)));
    var hosts = new ArrayList<List<Integer>>();
    for (int side = 0; side < sides.size(); side++) {
      var all = new ArrayList<>(sides.get(side));
      // With a database, the first client reaches both sides and must find the one that works.
      if (side > 0 || database.url().isEmpty()) {
        all.add(options.clientHosts().get(side));
      }
      hosts.add(all);
    }
    cutAndHeal(hosts, Kind.HEAL);
  }

  private void breakLink(int one, int other) throws InterruptedException {
    step(Kind.LINK, "cutting the network between n%d and n%d".formatted(one, other));
    cutAndHeal(List.of(List.of(one), List.of(other)), Kind.LINK_HEAL);
  }

  private void killAll(List<Integer> nodes) throws InterruptedException {
    step(Kind.KILL_ALL, "kill -9 of all nodes");
    nodes.forEach(number -> cluster.node(number).startKill());
    for (int number : nodes) {
      cluster.kill(number);
    }
    nodes.forEach(cluster::start);
    for (int number : nodes) {
      cluster.awaitReady(number);
    }
    cluster.awaitPlacement();
  }

  private void killStore() throws InterruptedException {
    step(Kind.STORE_KILL, "kill -9 of the database");
    database.server().kill();
    hold();
    progress.accept("the database starts");
    database.server().restart();
  }

  /** The stall leaves commits on the primary that the standby never gets. */
  private void failOver() throws InterruptedException {
    step(Kind.STORE_FAILOVER, "the standby stalls, then kill -9 of the primary");
    var _ = database.standby().stall();
    Thread.sleep(between(Duration.ZERO, Duration.ofSeconds(1)));
    database.server().kill();
    hold();
    progress.accept("promoting the standby");
    database.switchRoles();
  }

  private void cutStore(int victim) throws InterruptedException {
    step(Kind.STORE_CUT, "cutting the network between n%d and the database".formatted(victim));
    cutAndHeal(List.of(List.of(victim), List.of(options.storeHost())), Kind.STORE_HEAL);
  }

  /** The kill is not a step with a time limit, because a full store refuses the clients too. */
  private void fillAndKill(int victim, int writer) throws InterruptedException {
    step(Kind.FILL, "n%d fills the store".formatted(writer));
    int ids = cluster.askFiller(writer, "fill");
    progress.accept("the store refuses after %d ids; kill -9 of n%d".formatted(ids, victim));
    cluster.kill(victim);
    cluster.awaitRecovery();
    progress.accept("reading these ids");
    int lost = cluster.askFiller(writer, "check-fill");
    if (lost > 0) {
      throw new IllegalStateException(
          "%d of the %d ids that filled the store lost their state".formatted(lost, ids));
    }
    progress.accept("deleting them");
    var _ = cluster.askFiller(writer, "unfill");
    replace(List.of(victim));
  }

  private void cutAndHeal(List<List<Integer>> sides, Kind healing) throws InterruptedException {
    cluster.network().split(sides);
    hold();
    step(healing, "healing the network");
    cluster.network().heal();
  }

  private void hold() throws InterruptedException {
    Thread.sleep(between(options.hold().lowerEndpoint(), options.hold().upperEndpoint()));
  }

  private Duration between(Duration min, Duration max) {
    return Duration.ofMillis(random.nextLong(min.toMillis(), max.toMillis() + 1));
  }

  private void step(Kind kind, String what) {
    progress.accept(what);
    steps.add(new Step(kind, System.nanoTime()));
  }
}
