package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ManySeedsTest {

  private static final int MANY = 40_000;

  @Test
  void many_seeds_in_a_large_cluster_are_handled_quickly() {
    var members = IntStream.range(0, MANY).mapToObj(ManySeedsTest::member).toList();
    var swim =
        new Swim.SharedView(members)
            .machine(
                members.getFirst(),
                GossipOptions.lan(),
                RandomGeneratorFactory.of("L64X128MixRandom").create(1));
    var seeds = members.stream().map(Member::gossipAddress).toList();
    var threads = ManagementFactory.getThreadMXBean();

    long before = threads.getCurrentThreadCpuTime();
    swim.handle(new GossipInput.Seeds(seeds), 1_000_000_000L);
    var again = swim.handle(new GossipInput.Seeds(seeds.reversed()), 1_000_000_000L);
    var taken = Duration.ofNanos(threads.getCurrentThreadCpuTime() - before);

    assertThat(again).isEqualTo(List.of());
    // Each member against each seed would be billions of comparisons.
    assertThat(taken).isLessThan(Duration.ofSeconds(1));
  }

  /** Each may send a large frame before it has authenticated. */
  @Test
  void at_most_four_seeds_are_asked_for_their_view_at_a_time() {
    var swim =
        new Swim(
            member(0),
            GossipOptions.lan(),
            RandomGeneratorFactory.of("L64X128MixRandom").create(1));

    var probed =
        IntStream.range(0, 10)
            .mapToObj(
                round ->
                    IntStream.range(1, 65)
                        .mapToObj(index -> member(64 * round + index).gossipAddress())
                        .toList())
            .flatMap(seeds -> swim.handle(new GossipInput.Seeds(seeds), 1_000_000_000L).stream())
            .filter(GossipEffect.Open.class::isInstance);

    assertThat(probed).hasSize(4);
  }

  private static Member member(int index) {
    return new Member(
        new NodeId(new NodeName("n" + index), 1),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 1_000 + index),
        MemberState.ALIVE,
        0,
        NodeMetadata.PLAIN);
  }
}
