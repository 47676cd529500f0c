package io.roster.testkit.drill.workers;

import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.drill.workers.Step.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Does things to the nodes of a cluster. Each fault ends with a whole cluster: before the next node
 * is killed, the store has its copies again and all journals run. Confined to one thread.
 */
final class Nemesis {

  private static final Duration LEAVES_WITHIN = Duration.ofSeconds(60);
  private static final Duration HOLD_MIN = Duration.ofMillis(500);
  private static final Duration HOLD_MAX = Duration.ofSeconds(12);

  /** How far a node may be with leaving when the one that takes its workers is killed. */
  private static final Duration DRAIN_MAX = Duration.ofMillis(500);

  private final WorkerCluster cluster;
  private final int joiner;
  private final List<Integer> clientHosts;
  private final Random random;
  private final Consumer<String> progress;
  private final List<Step> steps = new ArrayList<>();

  /**
   * A nemesis that has done nothing.
   *
   * @param joiner the number of a node that does not run yet
   * @param clientHosts where clients run: the first one goes with the larger side of a split
   */
  Nemesis(
      WorkerCluster cluster,
      int joiner,
      List<Integer> clientHosts,
      Random random,
      Consumer<String> progress) {
    this.cluster = cluster;
    this.joiner = joiner;
    this.clientHosts = clientHosts;
    this.random = random;
    this.progress = progress;
  }

  /** Everything that was done, in order. */
  List<Step> steps() {
    return List.copyOf(steps);
  }

  /** Notes that the JVMs have just started. */
  void warmUp() {
    step(Kind.WARM_UP, "clients begin to write");
  }

  /** Makes a fault, and returns when the cluster has recovered from it. */
  void make(WorkerFault fault) throws InterruptedException {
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
      case DRAIN_KILL -> drainAndKill(victim, nodes.get(1));
      case JOIN -> {
        replace(List.of(joiner));
        leave(joiner);
      }
      case SPLIT -> split(nodes);
      case LINK -> breakLink(victim, nodes.get(1));
    }
    cluster.awaitWhole();
  }

  private void pause(int victim) throws InterruptedException {
    var node = cluster.node(victim);
    step(Kind.PAUSE, "n%d stands still".formatted(victim));
    node.pause();
    hold();
    step(Kind.RESUME, "n%d goes on".formatted(victim));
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

  private void drainAndKill(int leaver, int victim) throws InterruptedException {
    step(Kind.LEAVE, "n%d leaves".formatted(leaver));
    var leaving = cluster.leave(leaver);
    Thread.sleep(between(Duration.ZERO, DRAIN_MAX));
    kill(victim);
    awaitExit(leaver, leaving);
    replace(List.of(leaver, victim));
  }

  private static void awaitExit(int number, JvmNode node) throws InterruptedException {
    try {
      var _ = node.awaitExit(LEAVES_WITHIN);
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "n%d has not left within %d s".formatted(number, LEAVES_WITHIN.toSeconds()), e);
    }
  }

  /* Waits before: a node that starts must not hide that the others cannot do without it. */
  private void replace(List<Integer> missing) throws InterruptedException {
    cluster.awaitWhole();
    for (int number : missing) {
      step(Kind.JOIN, "n%d starts".formatted(number));
      cluster.start(number);
      cluster.awaitReady(number);
      cluster.awaitWhole();
      cluster.awaitShare(number);
    }
  }

  private void split(List<Integer> nodes) throws InterruptedException {
    int smaller = 1 + random.nextInt(nodes.size() / 2);
    var sides = List.of(nodes.subList(smaller, nodes.size()), nodes.subList(0, smaller));
    step(Kind.SPLIT, "nothing passes between %s and %s".formatted(sides.get(0), sides.get(1)));
    var hosts = new ArrayList<List<Integer>>();
    for (int side = 0; side < sides.size(); side++) {
      var all = new ArrayList<>(sides.get(side));
      all.add(clientHosts.get(side));
      hosts.add(all);
    }
    cluster.network().split(hosts);
    hold();
    step(Kind.HEAL, "the network is whole");
    cluster.network().heal();
  }

  private void breakLink(int one, int other) throws InterruptedException {
    step(Kind.LINK, "nothing passes between n%d and n%d".formatted(one, other));
    cluster.network().split(List.of(List.of(one), List.of(other)));
    hold();
    step(Kind.LINK_HEAL, "the network is whole");
    cluster.network().heal();
  }

  private void hold() throws InterruptedException {
    Thread.sleep(between(HOLD_MIN, HOLD_MAX));
  }

  private Duration between(Duration min, Duration max) {
    return Duration.ofMillis(random.nextLong(min.toMillis(), max.toMillis()));
  }

  private void step(Kind kind, String what) {
    progress.accept(what);
    steps.add(new Step(kind, System.nanoTime()));
  }
}
