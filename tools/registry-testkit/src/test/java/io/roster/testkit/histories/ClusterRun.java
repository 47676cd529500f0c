package io.roster.testkit.histories;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.junit.AbruptFaults;
import io.roster.junit.TestCluster;
import io.roster.net.client.RosterClient;
import io.roster.net.membership.MemberEvent;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.names.claim.Claim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;

/**
 * Runs many seeds at once on five real nodes in memory, of which a, b and c may vote. Each seed has
 * its own names and steps, and they all share the faults, because a fault costs more than a step.
 *
 * <p>A run consists of rounds. In each, the steps begin, a fault strikes while they are under way,
 * more steps follow, and the cluster settles.
 */
final class ClusterRun implements AutoCloseable {
  private static final List<String> NODES = List.of("a", "b", "c", "d", "e");
  private static final int STEPS_PER_ROUND = 8;

  /** Leaves time for the last steps to time out while the cluster settles. */
  private static final int STEPS_WITHIN_MILLIS = 5_000;

  enum Setting {
    DEFAULT,
    VOTERS,
    /** One node has the option at first, and the others are restarted with it in turn. */
    TURNED_ON
  }

  private enum Fault {
    NONE,
    SPLIT,
    /** Heals before or about when the minority loses the quorum. */
    SHORT_SPLIT,
    PAUSE,
    STOP,
    QUICK_RESTART,
    FULL_RESTART
  }

  private record Seed(NameJournal journal, SplittableRandom random, Map<String, Agent> agents) {}

  /** By the prefix of their names. */
  private final Map<String, Seed> seeds = new TreeMap<>();

  private final Map<String, RosterNode> nodes = new ConcurrentHashMap<>();
  private final Set<NodeId> stopped = ConcurrentHashMap.newKeySet();
  private final Set<NodeId> paused = ConcurrentHashMap.newKeySet();
  final Set<Pid> candidates = ConcurrentHashMap.newKeySet();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<RosterClient> clients = new ArrayList<>();
  private final List<ClientWatch> watches = new ArrayList<>();
  private final Setting setting;
  private final SplittableRandom random;
  private final List<String> order;
  private final TestCluster cluster;
  final AbruptFaults faults;
  private boolean hasVoters;

  /** {@code faultSeed} fixes the faults, and each of {@code all} its steps. */
  ClusterRun(Setting setting, long faultSeed, List<Long> all) {
    this.setting = setting;
    random = new SplittableRandom(faultSeed).split();
    for (long seed : all) {
      var steps = new SplittableRandom(seed);
      seeds.put(seed + "/", new Seed(new NameJournal(), steps, new ConcurrentHashMap<>()));
    }
    hasVoters = setting == Setting.VOTERS;
    NodeModule agents =
        new NodeModule() {
          @Override
          public void start(RosterNode node) {
            onStart(node);
          }
        };
    order = shuffled(NODES);
    // Only a cluster whose first node has voters keeps its quorum when the machine stalls.
    var options = new ArrayList<>(options(order.subList(0, 1), setting != Setting.DEFAULT));
    options.addAll(options(order.subList(1, order.size()), hasVoters));
    cluster = TestCluster.start(options, agents);
    faults = new AbruptFaults(cluster);
  }

  private static List<NodeOptions> options(List<String> names, boolean hasVoters) {
    return names.stream()
        .map(NodeOptions::loopback)
        .map(it -> hasVoters ? it.withQuorum("a", "b", "c") : it)
        .toList();
  }

  private void onStart(RosterNode node) {
    String name = node.id().name().value();
    node.membership()
        .subscribe(
            event -> {
              if (event instanceof MemberEvent.Up) {
                record(new Fact.Met(node.id(), event.member().id()));
              }
            });
    nodes.put(name, node);
    seeds.forEach((prefix, it) -> it.agents.put(name, new Agent(this, node, prefix, it.journal)));
  }

  void run() {
    for (String node : order.subList(1, 3)) {
      watches.add(new ClientWatch(clients.size(), this::journalOf));
      clients.add(cluster.client(node));
      var _ = clients.getLast().watch("", watches.getLast());
    }
    settle();
    calmRound();
    reachSetting();
    shuffled(List.of(Fault.values())).forEach(this::inject);
    awaitWatches();
    assertThat(failures).as("exceptions of the API").isEmpty();
  }

  private void reachSetting() {
    if (setting == Setting.TURNED_ON) {
      for (String node : order.subList(1, order.size())) {
        round("restart with voters " + node, () -> restart(List.of(node), true));
      }
      hasVoters = true;
    }
  }

  private void inject(Fault fault) {
    List<String> some = shuffled(NODES).subList(0, random.nextInt(1, 3));
    String one = some.getFirst();
    switch (fault) {
      case NONE -> calmRound();
      case SPLIT -> {
        round("split " + some, () -> faults.split(some));
        calmRound();
        round("heal", faults::heal);
      }
      case SHORT_SPLIT -> {
        Duration time = Duration.ofSeconds(random.nextInt(4));
        round(
            "split " + some + " for " + time,
            () -> {
              faults.split(some);
              faults.skip(time);
              faults.heal();
            });
      }
      case PAUSE -> {
        paused.add(cluster.node(one).id());
        round("pause " + one, () -> faults.pause(one));
        paused.clear();
        round("resume " + one, () -> faults.resume(one));
      }
      case STOP -> {
        if (random.nextBoolean()) {
          round("kill " + some, () -> kill(some));
          round("start " + some, () -> faults.start(options(some, hasVoters)));
        } else {
          round("leave " + one, () -> leave(one));
          round("start " + one, () -> faults.start(options(List.of(one), hasVoters)));
        }
      }
      case QUICK_RESTART -> round("restart " + some, () -> restart(some, hasVoters));
      case FULL_RESTART -> {
        boolean keepsDisks = random.nextInt(4) > 0;
        round(
            "restart all" + (keepsDisks ? "" : " without disks"),
            () -> {
              kill(NODES);
              if (!keepsDisks) {
                faults.eraseDisks();
              }
              faults.start(options(shuffled(NODES), hasVoters));
            });
      }
    }
  }

  private void restart(List<String> names, boolean withVoters) {
    kill(names);
    faults.start(options(names, withVoters));
  }

  private void kill(List<String> names) {
    names.forEach(this::recordStop);
    faults.kill(names);
  }

  private void leave(String name) {
    recordStop(name);
    cluster.leave(name);
  }

  private void recordStop(String name) {
    NodeId node = cluster.node(name).id();
    stopped.add(node);
    record(new Fact.Stopped(node));
  }

  private void calmRound() {
    seeds.forEach(this::beginSteps);
    settle();
  }

  private void round(String what, Runnable fault) {
    record(new Fact.Fault(what));
    seeds.forEach(this::beginSteps);
    fault.run();
    settle();
  }

  /** Steps come in bursts, so that they race with each other. */
  private void beginSteps(String prefix, Seed seed) {
    int millis = 0;
    for (int i = 0; i < STEPS_PER_ROUND; i++) {
      if (seed.random.nextInt(3) == 0) {
        millis = seed.random.nextInt(seed.random.nextBoolean() ? 500 : STEPS_WITHIN_MILLIS);
      }
      String node = NODES.get(seed.random.nextInt(NODES.size()));
      Step step = Step.random(seed.random, prefix);
      Runnable send = () -> requireNonNull(seed.agents.get(node)).send(step);
      if (millis == 0) {
        send.run();
      } else {
        faults.after(Duration.ofMillis(millis), send);
      }
    }
  }

  private void settle() {
    faults.settle();
    List<Object> sides = new ArrayList<>();
    seeds.forEach(
        (prefix, seed) -> {
          var views = new HashMap<NodeId, Fact.View>();
          for (RosterNode node : cluster.nodes()) {
            Object side = faults.sideOf(node.id().name().value());
            if (!sides.contains(side)) {
              sides.add(side);
            }
            var names = new HashMap<String, Fact.Owner>();
            for (Claim claim : node.names().streamClaims(prefix).toList()) {
              names.put(claim.name().value(), new Fact.Owner(claim.owner(), claim.epoch()));
            }
            views.put(node.id(), new Fact.View(sides.indexOf(side), node.quorum().isHeld(), names));
          }
          seed.journal.add(new Fact.Settled(views, Set.copyOf(paused), hasVoters));
        });
    cluster.nodes().forEach(this::endNameless);
  }

  /** The cluster visits every process whenever it waits, so fewer of them make a run faster. */
  private void endNameless(RosterNode node) {
    Set<Pid> owners = node.names().streamClaims().map(Claim::owner).collect(toSet());
    for (Pid pid : List.copyOf(candidates)) {
      if (pid.node().equals(node.id()) && !owners.contains(pid)) {
        candidates.remove(pid);
        node.system().exit(pid, ExitReason.killed());
      }
    }
  }

  /** The last processes may still be ending, so each attempt reads the node's names again. */
  private void awaitWatches() {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> {
              Map<String, Pid> owners =
                  cluster
                      .node()
                      .names()
                      .streamClaims()
                      .collect(toMap(it -> it.name().value(), Claim::owner));
              for (ClientWatch watch : watches) {
                assertThat(Maps.difference(watch.owners, owners)).matches(MapDifference::areEqual);
              }
            });
  }

  private <T> List<T> shuffled(List<T> all) {
    var order = new ArrayList<>(all);
    Collections.shuffle(order, random);
    return order;
  }

  private void record(Fact fact) {
    seeds.values().forEach(it -> it.journal.add(fact));
  }

  NameJournal journalOf(String name) {
    return requireNonNull(seeds.get(name.substring(0, name.indexOf('/') + 1))).journal;
  }

  /** It may be paused or have stopped. */
  RosterNode node(String name) {
    return requireNonNull(nodes.get(name));
  }

  RosterNode anyNode(RandomGenerator choice) {
    return node(NODES.get(choice.nextInt(NODES.size())));
  }

  RosterClient client(int number) {
    return clients.get(number);
  }

  boolean hasStopped(RosterNode node) {
    return stopped.contains(node.id());
  }

  /** An exception fails the run, unless the node has stopped. */
  void guarded(RosterNode node, Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | AssertionError e) {
      if (!hasStopped(node)) {
        failures.add(e);
      }
    }
  }

  @Override
  public void close() {
    nodes.values().forEach(it -> record(new Fact.Stopped(it.id())));
    cluster.close();
  }
}
