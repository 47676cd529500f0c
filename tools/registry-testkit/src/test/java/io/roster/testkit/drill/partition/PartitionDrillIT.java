package io.roster.testkit.drill.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.Split;
import io.roster.testkit.network.NetnsNetwork;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Requires(Requirement.NETNS)
@Timeout(600)
@Tag("slow")
class PartitionDrillIT {

  private static final int LINK_PORT = NetnsHosts.GOSSIP_PORT + 100;
  private static final Split SPLIT = Split.parse("2,1", 3);
  private static final PartitionOptions SHORT =
      new PartitionOptions(SPLIT, 40, Duration.ofSeconds(6), Duration.ZERO);

  @TempDir Path logs;

  /** From then on, the drill's clock runs ten times as fast. That of the nodes does not. */
  private volatile OptionalLong hurriedSince = OptionalLong.empty();

  private final History history = new History(this::nowNanos);

  /** Uses IPv6. {@code ContainerClusterIT} runs the same drill with IPv4. */
  @Test
  @Tag("smoke")
  void after_a_split_every_name_has_one_owner_and_every_loser_is_notified() throws Exception {
    var verdict = drill(true, NetnsNetwork::heal);

    assertThat(verdict.complaints()).isEmpty();
    assertThat(verdict.conflicts()).isGreaterThanOrEqualTo(10);
    assertThat(verdict.losersTold()).isEqualTo(verdict.losers());
    assertThat(verdict.one()).isEqualTo(verdict.names());
    assertThat(verdict.removedBack()).isZero();
  }

  /*
   * Only links stay blocked, so the nodes see each other again but cannot exchange names.
   */
  @Test
  void the_drill_fails_if_links_stay_blocked() throws Exception {
    var verdict =
        drill(
            false,
            network -> {
              network.cutPort(NetnsNetwork.directions(SPLIT.sides()), LINK_PORT);
              await().atMost(Duration.ofMinutes(2)).until(this::seenAgain);
              hurriedSince = OptionalLong.of(System.nanoTime());
            });

    assertThat(verdict.isPass()).isFalse();
    assertThat(verdict.replicasEqual()).isFalse();
    assertThat(verdict.losersTold()).isLessThan(verdict.losers());
    assertThat(verdict.healMs()).isEmpty();
    assertThat(verdict.toJson()).startsWith("{\"verdict\":\"fail\"");
    assertThat(seenAgain()).isTrue();
  }

  @Test
  void traffic_is_relayed_when_one_connection_is_cut() throws Exception {
    var cut = Split.parseCut("a-b", 3);
    try (var cluster = AgentDrillCluster.start(new NetnsHosts(3, logs, false), 3, history)) {
      var verdict =
          new PartitionDrill(
                  new PartitionOptions(cut, 40, SHORT.hold(), Duration.ZERO),
                  cluster,
                  history,
                  System.err::println)
              .run(new DrillTraffic(cluster, cut, System.err::println));

      assertThat(verdict.complaints()).isEmpty();
      assertThat(verdict.conflicts()).isZero();
    }
  }

  private PartitionVerdict drill(boolean isIpv6, Consumer<NetnsNetwork> healing)
      throws InterruptedException {
    var hosts =
        new NetnsHosts(3, logs, isIpv6) {
          @Override
          public void heal() {
            healing.accept(network());
          }
        };
    try (var cluster = AgentDrillCluster.start(hosts, 3, history)) {
      return new PartitionDrill(SHORT, cluster, history, System.err::println).run(null);
    }
  }

  private long nowNanos() {
    var since = hurriedSince;
    long now = System.nanoTime();
    return now + 9 * (now - since.orElse(now));
  }

  private boolean seenAgain() {
    List<Event> events = history.entries().stream().map(History.Entry::event).toList();
    int healed = events.indexOf(new Event.Healed());
    return events.subList(healed, events.size()).contains(new Event.SawUp(1, 3));
  }
}
