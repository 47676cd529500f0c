package io.roster.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SeedCountTest {

  private static InetSocketAddress at(String ip, int port) {
    return new InetSocketAddress(InetAddresses.forString(ip), port);
  }

  private static List<InetSocketAddress> ports(int... ports) {
    return IntStream.of(ports).mapToObj(it -> at("127.0.0.1", it)).toList();
  }

  /** The node at the first port counts. {@code answering} are further addresses of the nodes. */
  private static List<String> absent(
      SeedCount count, List<InetSocketAddress> up, List<InetSocketAddress> answering) {
    var members =
        up.stream()
            .map(
                it ->
                    new Member(
                        new NodeId(new NodeName("n" + it.getPort()), 1),
                        it,
                        MemberState.ALIVE,
                        0,
                        NodeMetadata.PLAIN))
            .toList();
    var found = count.count(up.getFirst(), () -> members, _ -> answering);
    assertThat(found.isEnough()).isEqualTo(found.absent().isEmpty());
    return found.absent();
  }

  @Test
  void a_node_without_seeds_or_memory_needs_nobody() {
    assertThat(absent(new SeedCount(ports(), List.of(), ports()), ports(1), ports())).isEmpty();
  }

  @Test
  void half_of_the_seeds_are_too_few_and_other_nodes_do_not_count() {
    var count = new SeedCount(ports(1, 2, 3, 4), List.of(), ports());

    assertThat(absent(count, ports(1, 2, 9), ports()))
        .containsExactly("127.0.0.1:3", "127.0.0.1:4");
    assertThat(absent(count, ports(1, 2, 3), ports())).isEmpty();
  }

  @Test
  void a_name_without_an_address_is_a_missing_seed() {
    var count = new SeedCount(ports(1), List.of("b:7001", "c:7001"), ports());

    assertThat(absent(count, ports(1), ports())).containsExactly("b:7001", "c:7001");
  }

  @Test
  void a_seed_counts_at_an_address_that_it_does_not_advertise() {
    var count = new SeedCount(ports(8), List.of(), ports());

    assertThat(absent(count, ports(1, 2), ports(8))).isEmpty();
  }

  @Test
  void a_seed_with_addresses_of_both_families_counts_once() {
    var count = new SeedCount(List.of(at("127.0.0.1", 2), at("::1", 2)), List.of(), ports());

    assertThat(absent(count, ports(1, 2), ports())).isEmpty();
  }

  @Test
  void a_node_that_remembers_peers_is_not_enough_by_itself_and_names_five_of_them() {
    var count = new SeedCount(ports(1), List.of(), ports(2, 3, 4, 5, 6, 7));

    assertThat(absent(count, ports(1), ports())).hasSize(5).contains("127.0.0.1:2");
    assertThat(absent(count, ports(1, 9), ports())).isEmpty();
  }
}
