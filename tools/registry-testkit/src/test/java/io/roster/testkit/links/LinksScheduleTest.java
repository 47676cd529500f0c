package io.roster.testkit.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.transport.internal.link.LinkInput;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.LinkQuality;
import io.roster.testkit.sim.SeedRange;
import io.roster.testkit.sim.SimNetwork;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Runs the link machines of a cluster under random faults. {@link SimLinkNode} checks that up and
 * down alternate, and that both ends use the same link.
 */
class LinksScheduleTest {
  private static final int NODES = 4;

  private enum Kind {
    CUT,
    ISOLATE,
    PAUSE,
    KILL,
    POWER_LOSS,
    RESET,
    DECLARE_DEAD,
    FORGET
  }

  @Test
  void each_pair_has_at_most_one_link_and_a_direct_one_after_the_faults() {
    SeedRange.seeds(100).forEach(LinksScheduleTest::check);
  }

  private static void check(long seed) {
    FaultSchedule.random(
            new SplittableRandom(seed),
            List.of(Kind.values()),
            Duration.ofSeconds(40),
            Duration.ofSeconds(4),
            Duration.ofSeconds(15))
        .check(
            seed,
            (simulation, faults) -> {
              var cluster = new LinkCluster(simulation);
              faults.run(simulation, cluster::inject);
              cluster.assertSettles();
            });
  }

  @Test
  void a_cut_link_is_relayed_and_becomes_direct_without_going_down() {
    for (long seed : SeedRange.seeds(20).toArray()) {
      var simulation = new Simulation(seed);
      var cluster = new LinkCluster(simulation);
      var one = cluster.all().getFirst();
      var other = cluster.all().getLast().id.name();
      cluster.network.cut(one.id.name(), other);
      simulation.runFor(Duration.ofSeconds(30));
      assertThat(one.open)
          .as("seed " + seed)
          .hasEntrySatisfying(other, link -> assertThat(link.relay()).isPresent());
      int downs = one.downs;

      cluster.network.heal();

      cluster.assertSettles();
      assertThat(one.downs).as("seed " + seed).isEqualTo(downs);
    }
  }

  private static final class LinkCluster {
    private final Simulation simulation;
    private final SimNetwork<NodeName> network;
    private final Map<NodeName, SimLinkNode> nodes = new TreeMap<>();
    private final List<Runnable> cuts = new ArrayList<>();

    LinkCluster(Simulation simulation) {
      this.simulation = simulation;
      // Long delays make simultaneous dials likely.
      network =
          new SimNetwork<>(
              simulation, simulation.seed() % 2 == 0 ? LinkQuality.lan() : LinkQuality.wan());
      for (int n = 0; n < NODES; n++) {
        start(new NodeId(new NodeName("n" + n), 1));
      }
    }

    List<SimLinkNode> all() {
      return List.copyOf(nodes.values());
    }

    private void start(NodeId id) {
      nodes.remove(id.name());
      var node = new SimLinkNode(id, simulation, network, nodes);
      for (var peer : all()) {
        gossip(node, peer);
        gossip(peer, node);
      }
      nodes.put(id.name(), node);
    }

    private void gossip(SimLinkNode to, SimLinkNode about) {
      simulation.after(
          Duration.ofMillis(simulation.random().nextInt(500)), () -> to.connect(about.id));
    }

    Runnable inject(FaultSchedule.Fault<Kind> fault) {
      var node = fault.target(all());
      var others = all().stream().filter(each -> !each.id.equals(node.id)).toList();
      var other = fault.otherTarget(others);
      return switch (fault.kind()) {
        case CUT -> cut(node, List.of(other));
        case ISOLATE -> cut(node, others);
        case PAUSE -> {
          node.scheduler.pause();
          yield node.scheduler::resume;
        }
        case KILL, POWER_LOSS -> crash(node, fault.kind() == Kind.KILL);
        case RESET -> {
          node.closeSockets();
          yield () -> {};
        }
        case DECLARE_DEAD -> {
          node.host.send(new LinkInput.Disconnect(other.id, "declared dead"));
          yield () -> node.connect(other.id);
        }
        case FORGET -> {
          node.host.send(new LinkInput.Forget(other.id));
          yield () -> node.connect(other.id);
        }
      };
    }

    private Runnable crash(SimLinkNode node, boolean closesSockets) {
      if (node.scheduler.isCrashed()) {
        return () -> {};
      }
      node.scheduler.crash();
      if (closesSockets) {
        node.closeSockets();
      }
      return () -> start(new NodeId(node.id.name(), node.id.incarnation() + 1));
    }

    private Runnable cut(SimLinkNode node, List<SimLinkNode> peers) {
      Runnable cut = () -> peers.forEach(peer -> network.cut(node.id.name(), peer.id.name()));
      cuts.add(cut);
      cut.run();
      return () -> {
        cuts.remove(cut);
        network.heal();
        cuts.forEach(Runnable::run);
      };
    }

    /** All links become direct and stay up, and no other connection stays open. */
    void assertSettles() {
      simulation.runFor(Duration.ofSeconds(20));
      var downs = all().stream().map(node -> node.downs).toList();
      simulation.runFor(Duration.ofSeconds(10));
      assertThat(all()).extracting(node -> node.downs).isEqualTo(downs);
      for (var node : all()) {
        assertThat(all())
            .as("peers of " + node.id)
            .filteredOn(peer -> node.linkId(peer.id).isPresent())
            .hasSize(NODES - 1);
        assertThat(node.open.values()).allMatch(link -> link.relay().isEmpty());
        assertThat(node.connections()).as("connections of " + node.id).isEqualTo(3 * (NODES - 1));
      }
    }
  }
}
