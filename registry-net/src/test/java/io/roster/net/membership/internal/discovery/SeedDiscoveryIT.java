package io.roster.net.membership.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.internal.crypto.GossipKey;
import io.roster.net.membership.internal.crypto.Keyring;
import io.roster.net.membership.internal.udp.GossipMembership;
import io.roster.net.membership.internal.udp.GossipSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class SeedDiscoveryIT {

  private static final NodeName NODE = new NodeName("a");
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private static InetSocketAddress at(String ip, int port) {
    return new InetSocketAddress(InetAddress.ofLiteral(ip), port);
  }

  @Nested
  class Dns {

    private static final SeedName HEADLESS = new SeedName.Host("roster.test", 7001);
    private static final SeedName SERVICE = new SeedName.Srv("_gossip._udp.roster.test");

    private final TestDns dns = new TestDns();

    @AfterEach
    void end() {
      dns.close();
    }

    private DnsSeeds seeds(SeedName... names) {
      return new DnsSeeds(NODE, List.of(names), Optional.of(dns.address()));
    }

    @Test
    void every_address_of_a_host_name_is_a_seed() {
      dns.hosts.put("roster.test", List.of("10.1.0.1", "10.1.0.2", "10.1.0.3"));
      try (var seeds = seeds(HEADLESS)) {
        assertThat(seeds.find())
            .containsExactlyInAnyOrder(
                at("10.1.0.1", 7001), at("10.1.0.2", 7001), at("10.1.0.3", 7001));
      }
    }

    @Test
    void ipv6_seeds_come_from_literals_aaaa_records_and_srv_targets() {
      dns.hosts.put("roster.test", List.of("fd00::1"));
      dns.services.put(
          "_gossip._udp.roster.test", List.of(new TestDns.Srv(1, 7008, "roster.test")));
      try (var seeds = seeds(HEADLESS, SERVICE, new SeedName.Host("fd00::2", 7001))) {
        assertThat(seeds.find())
            .containsExactly(at("fd00::1", 7001), at("fd00::1", 7008), at("fd00::2", 7001));
      }
    }

    @Test
    void srv_targets_are_sorted_by_priority() {
      dns.services.put(
          "_gossip._udp.roster.test",
          List.of(new TestDns.Srv(20, 7009, "n2.test"), new TestDns.Srv(10, 7008, "n1.test")));
      dns.hosts.put("n1.test", List.of("10.1.0.1"));
      dns.hosts.put("n2.test", List.of("10.1.0.2"));
      try (var seeds = seeds(SERVICE)) {
        assertThat(seeds.find()).containsExactly(at("10.1.0.1", 7008), at("10.1.0.2", 7009));
      }
    }

    @Test
    void an_unknown_target_is_skipped() {
      dns.services.put(
          "_gossip._udp.roster.test",
          List.of(new TestDns.Srv(1, 7008, "gone.test"), new TestDns.Srv(1, 7009, "n2.test")));
      dns.hosts.put("n2.test", List.of("10.1.0.2"));
      try (var seeds = seeds(SERVICE)) {
        assertThat(seeds.find()).containsExactly(at("10.1.0.2", 7009));
      }
    }

    @Test
    void a_malformed_record_is_skipped() {
      // Priority, weight and port, then a label length that exceeds the record.
      byte[] corrupt = {0, 1, 0, 0, 0x1b, 0x58, 40, 'n'};
      dns.raw.put("_gossip._udp.roster.test", List.of(corrupt));
      dns.services.put("_gossip._udp.roster.test", List.of(new TestDns.Srv(1, 7009, "n2.test")));
      dns.hosts.put("n2.test", List.of("10.1.0.2"));
      dns.hosts.put("roster.test", List.of("10.1.0.1"));
      try (var seeds = seeds(SERVICE, HEADLESS)) {
        assertThat(seeds.find()).containsExactly(at("10.1.0.2", 7009), at("10.1.0.1", 7001));

        dns.services.put("_gossip._udp.roster.test", List.of());

        assertThat(seeds.find()).containsExactly(at("10.1.0.2", 7009), at("10.1.0.1", 7001));
      }
    }

    @Test
    void names_and_targets_are_resolved_in_parallel() {
      dns.services.put(
          "_gossip._udp.roster.test",
          List.of(new TestDns.Srv(1, 7008, "n1.test"), new TestDns.Srv(2, 7009, "n2.test")));
      dns.hosts.put("n1.test", List.of("10.1.0.1"));
      dns.hosts.put("n2.test", List.of("10.1.0.2"));
      dns.hosts.put("roster.test", List.of("10.1.0.3"));
      dns.together = Set.of("n1.test", "n2.test", "roster.test");
      try (var seeds = seeds(HEADLESS, SERVICE)) {
        assertThat(seeds.find())
            .containsExactly(at("10.1.0.3", 7001), at("10.1.0.1", 7008), at("10.1.0.2", 7009));
      }
    }

    @Test
    void records_are_not_cached() {
      dns.hosts.put("roster.test", List.of("10.1.0.1"));
      try (var seeds = seeds(HEADLESS)) {
        assertThat(seeds.find()).containsExactly(at("10.1.0.1", 7001));

        dns.hosts.put("roster.test", List.of("10.1.0.7", "10.1.0.8"));

        assertThat(seeds.find())
            .containsExactlyInAnyOrder(at("10.1.0.7", 7001), at("10.1.0.8", 7001));
      }
    }

    @Test
    void a_failed_lookup_keeps_the_previous_addresses() {
      dns.hosts.put("roster.test", List.of("10.1.0.1"));
      try (var seeds = seeds(HEADLESS, SERVICE)) {
        assertThat(seeds.find()).containsExactly(at("10.1.0.1", 7001));

        dns.hosts.clear();
        assertThat(seeds.find()).containsExactly(at("10.1.0.1", 7001));

        dns.silent = true;
        assertThat(seeds.find()).containsExactly(at("10.1.0.1", 7001));

        dns.silent = false;
        dns.hosts.put("roster.test", List.of("10.1.0.2"));
        assertThat(seeds.find()).containsExactly(at("10.1.0.2", 7001));
      }
    }

    @Test
    void the_system_resolver_is_the_default() {
      var unknown = new SeedName.Host("no-such-host.invalid", 7001);
      try (var seeds =
          new DnsSeeds(
              NODE, List.of(new SeedName.Host("127.0.0.1", 7001), unknown), Optional.empty())) {
        assertThat(seeds.find()).containsExactly(at("127.0.0.1", 7001));
      }
    }

    @Test
    void a_node_joins_through_a_record_that_appears_after_its_start() throws IOException {
      var key = Keyring.of(GossipKey.generate());
      try (var seeds = seeds(SERVICE);
          var first = gossip("first", key, List::of);
          var second = gossip("second", key, seeds)) {
        assertThat(second.members()).hasSize(1);

        dns.hosts.put("n1.test", List.of("127.0.0.1"));
        dns.services.put(
            "_gossip._udp.roster.test",
            List.of(new TestDns.Srv(1, first.self().gossipAddress().getPort(), "n1.test")));

        await().atMost(Duration.ofSeconds(60)).until(() -> first.members().size() == 2);
      }
    }

    private static GossipMembership gossip(
        String name, Keyring key, io.roster.net.membership.internal.udp.SeedDiscovery seeds)
        throws IOException {
      return GossipMembership.start(
          GossipSettings.of(
                  new NodeId(new NodeName(name), 1),
                  "test",
                  key,
                  new InetSocketAddress(LOOPBACK, 0))
              .withOptions(GossipOptions.loopback())
              .withSeeds(seeds));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ldap://evil", "a..b", "a b", "a/b", "x.*.y"})
    void an_invalid_name_is_rejected(String name) {
      assertThatThrownBy(() -> new SeedName.Srv(name))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("expected a name such as _gossip._udp");
    }
  }
}
