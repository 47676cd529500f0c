package io.roster.testkit.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.internal.NamesInput;
import io.roster.testkit.gossip.GossipSim;
import io.roster.testkit.gossip.SimDisks;
import io.roster.testkit.gossip.SimNode;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Names with real gossip, skewed clocks and a store that lags and loses records. {@code
 * -Dsim.seed=42} repeats one run.
 */
@Tag("slow")
class ClusterSimTest {
  private static final int QUIET_MILLIS = 30_000;

  /** Longer than the write-back interval. */
  private static final int REPAIRED_MILLIS = 100_000;

  private static final List<ProcessName> NAMES =
      IntStream.range(0, 8).mapToObj(i -> new ProcessName("name-" + i)).toList();

  static LongStream seeds() {
    return SeedRange.seeds(200);
  }

  static LongStream fewSeeds() {
    return SeedRange.seeds(30);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void names_have_one_owner_on_each_side_and_one_in_all_after_the_heal(long seed) {
    var run = new Run(seed, 3 + (int) (seed % 4), seed % 3 == 0 ? 0.02 : 0);
    run.work(20);
    run.checkAfter(QUIET_MILLIS);

    for (int round = 0; round < 2; round++) {
      run.split();
      run.work(30);
      if (run.random.nextBoolean()) {
        run.checkAfter(REPAIRED_MILLIS);
        run.work(20);
      }
      run.heal();
      run.work(10);
    }

    run.checkAfter(REPAIRED_MILLIS);
    assertThat(run.gossip.isConverged()).isTrue();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("fewSeeds")
  @ValueSource(longs = 97) // the store loses two replies in a row, so one registration times out
  void a_split_without_any_change_changes_nothing(long seed) {
    var run = new Run(seed, 4, 0);
    for (var name : NAMES) {
      var node = run.names.nodes().get(name.hashCode() & 3);
      node.register(name, node.spawn());
    }
    run.checkAfter(QUIET_MILLIS);
    assertThat(run.names.nodes())
        .flatMap(node -> node.replies.values())
        .hasSameSizeAs(NAMES)
        .hasOnlyElementsOfTypes(Registration.Registered.class, Registration.Unknown.class);
    var owners = run.names.nodes().stream().map(node -> Map.copyOf(node.granted)).toList();
    assertThat(owners).flatMap(Map::values).hasSizeGreaterThan(NAMES.size() / 2);

    run.split();
    run.names.runFor(1_000 * (1 + seed % 90));
    run.heal();

    run.checkAfter(QUIET_MILLIS);
    assertThat(run.names.nodes()).map(node -> node.granted).isEqualTo(owners);
  }

  private static final class Run {
    final RandomGenerator random;
    final GossipSim gossip;
    final NamesSim names;
    private final SimDisks disks = new SimDisks();

    Run(long seed, int nodes, double loss) {
      var simulation = new Simulation(seed, Long.getLong("sim.seed") != null);
      random = simulation.fork();
      gossip = new GossipSim(simulation, LinkQuality.lan().losing(loss), GossipOptions.lan());
      gossip.countNoBytes();
      names = new NamesSim(simulation, _ -> Resolver.KEEP_OLDER);
      names.usesGossip = true;
      names.storeLagMillis = 8_000;
      names.store.lostRecordRate = 0.1;
      names.store.lostReplyRate = 0.01;
      names.store.lostReplyMillis = 3_000;
      gossip.observe((node, _, effects) -> effects.forEach(effect -> forward(node.id(), effect)));
      gossip.startJoined(nodes);
      gossip.nodes().forEach(this::start);
      for (var node : names.nodes()) {
        names.nodes().stream()
            .filter(other -> other != node)
            .forEach(other -> node.send(new NamesInput.MemberUp(other.id)));
      }
    }

    void split() {
      int count = 2 + random.nextInt(2);
      var sides =
          gossip.nodes().stream()
              .collect(Collectors.groupingBy(_ -> random.nextInt(count)))
              .values();
      gossip
          .network()
          .split(sides.stream().map(side -> side.stream().map(SimNode::address).toList()).toList());
      sides.forEach(side -> names.split(side.stream().map(node -> node.name().value()).toList()));
    }

    void heal() {
      gossip.network().heal();
      names.heal();
    }

    void work(int steps) {
      for (int i = 0; i < steps; i++) {
        var running = names.nodes().stream().filter(SimNameNode::isUp).toList();
        var node = running.get(random.nextInt(running.size()));
        var name = NAMES.get(random.nextInt(NAMES.size()));
        switch (random.nextInt(20)) {
          case 0 -> {
            if (running.size() > 2) {
              crashAndRestart(gossip.node(node.name()));
            }
          }
          case 1, 2, 3 ->
              owners(node, name).findFirst().ifPresent(pid -> node.unregister(name, pid));
          case 4, 5 -> owners(node, name).findFirst().ifPresent(node::kill);
          default -> node.register(name, node.spawn());
        }
        names.runFor(random.nextInt(1_000));
      }
    }

    /** On each side, every lookup must return the only process that believes it has the name. */
    void checkAfter(int millis) {
      names.runFor(millis);
      for (var side : names.sides()) {
        var nodes = side.stream().map(names::on).toList();
        for (var name : NAMES) {
          var owners = nodes.stream().flatMap(node -> owners(node, name)).toList();
          nodes.forEach(
              node ->
                  assertThat(Stream.ofNullable(node.published.get(name)).map(Claim::owner))
                      .as(names.simulation::trace)
                      .isEqualTo(owners));
        }
      }
    }

    private static Stream<Pid> owners(SimNameNode node, ProcessName name) {
      return node.granted.keySet().stream().filter(pid -> name.equals(node.granted.get(pid)));
    }

    private void crashAndRestart(SimNode node) {
      gossip.crash(node);
      names.crash(node.name().value());
      var seeds = new ArrayList<>(disks.of(node.name()));
      seeds.addAll(List.of(GossipSim.address(0), GossipSim.address(1)));
      names.after(random.nextInt(8_000), () -> start(gossip.restart(node, seeds)));
    }

    private void start(SimNode node) {
      names.start(node.name().value(), node.id().incarnation());
      names.on(node.name().value()).clockSkewMillis = random.nextInt(4_000);
      savePeers(node);
    }

    private void savePeers(SimNode node) {
      if (node.isRunning()) {
        var _ = disks.save(node);
        names.after(10_000, () -> savePeers(node));
      }
    }

    private void forward(NodeId observer, GossipEffect effect) {
      if (effect instanceof GossipEffect.Announce(var event)
          && !event.member().id().equals(observer)) {
        var member = event.member().id();
        if (event instanceof MemberEvent.Up) {
          names.on(observer.name().value()).send(new NamesInput.MemberUp(member));
        } else if (event instanceof MemberEvent.Down) {
          names.on(observer.name().value()).send(new NamesInput.MemberDown(member));
        }
      }
    }
  }
}
