package io.roster.testkit.gossip;

import io.roster.net.membership.internal.swim.GossipEffect;
import io.roster.net.membership.internal.swim.GossipInput;
import io.roster.net.membership.wire.Packet;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Records datagrams and replays them. Replay protection only stops a repeat at the same receiver,
 * not at another member or a later incarnation.
 */
final class Replays implements GossipSim.Observer {

  private static final int RECORDED_MAX = 500;

  private final GossipSim cluster;
  private final RandomGenerator random;

  /** A uniform sample of all datagrams. */
  private final List<Recorded> recorded = new ArrayList<>();

  private long seen;

  private record Recorded(SimNode sender, InetSocketAddress to, Packet packet) {}

  Replays(GossipSim cluster, RandomGenerator random) {
    this.cluster = cluster;
    this.random = random;
  }

  @Override
  public void stepped(SimNode node, @Nullable GossipInput input, List<GossipEffect> effects) {
    for (GossipEffect effect : effects) {
      if (effect instanceof GossipEffect.Send(var to, Packet packet)) {
        record(new Recorded(node, to, packet));
      }
    }
  }

  /** Replays some datagrams, with the original or a random source and destination. */
  boolean replay() {
    if (recorded.isEmpty()) {
      return false;
    }
    int count = random.nextInt(1, 40);
    cluster.note(count + " old datagrams arrive again");
    for (int i = 0; i < count; i++) {
      var old = recorded.get(random.nextInt(recorded.size()));
      var to = random.nextBoolean() ? old.to() : anywhere();
      var from = random.nextBoolean() ? old.sender().address() : anywhere();
      cluster
          .simulation()
          .after(
              Duration.ofMillis(random.nextLong(1, 500)),
              () ->
                  cluster
                      .at(to)
                      .ifPresent(
                          node -> node.receive(new GossipInput.Received(from, old.packet()))));
    }
    return true;
  }

  private InetSocketAddress anywhere() {
    var all = cluster.processes().toList();
    int index = random.nextInt(all.size() + 1);
    return index < all.size() ? all.get(index).address() : GossipSim.address(9_999);
  }

  private void record(Recorded next) {
    seen++;
    if (recorded.size() < RECORDED_MAX) {
      recorded.add(next);
    } else {
      long place = random.nextLong(seen);
      if (place < RECORDED_MAX) {
        recorded.set((int) place, next);
      }
    }
  }
}
