package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.wire.RegistryRequest.Renew;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What one dead or sick node of three does to the leases of the others. */
class SickLeasePeerTest {
  private static final Duration PROMPT = Duration.ofMillis(200);

  @ParameterizedTest(name = "{0} voters")
  @ValueSource(ints = {0, 3})
  void a_crash_delays_no_lease_until_gossip_has_noticed_it(int voters) {
    var script = new LeaseScript(voters);
    // The leader's crash would add an election.
    int survivor = voters == 0 ? 0 : script.cluster.leader();
    int host = (survivor + 2) % 3;
    script.open(host, "orphan");
    SimQuorumNode dead = script.cluster.nodes.get(host);
    dead.crash();
    script.cluster.nodes.stream()
        .filter(SimQuorumNode::isUp)
        .forEach(node -> node.setLink(dead.id, false));

    assertThat(script.renew(survivor, "orphan")).isLessThan(Duration.ofMillis(500));
  }

  @Test
  void a_peer_that_keeps_being_late_is_awaited_ever_more_rarely() {
    var script = new LeaseScript(0);
    script.open(0, "healthy");
    var _ = script.cluster.delay(2, 0, 400);

    int delayed = 0;
    for (int i = 0; i < 60; i++) {
      delayed += script.register(0, "healthy", "n" + i).compareTo(PROMPT) < 0 ? 0 : 1;
      script.run(500);
    }

    assertThat(delayed).isBetween(1, 7);
  }

  @ParameterizedTest(name = "{0} voters")
  @ValueSource(ints = {0, 3})
  void a_lease_leaves_a_host_that_is_set_aside_without_waiting_for_it(int voters) {
    var script = new LeaseScript(voters);
    script.cluster.makeFollower(2);
    script.open(2, "lease");
    var _ = script.cluster.delay(2, 0, 900);
    setAside(script, 2);

    assertThat(script.renew(0, "lease")).isLessThan(PROMPT);
  }

  @ParameterizedTest(name = "{0} voters")
  @ValueSource(ints = {0, 3})
  void a_slow_node_does_not_blame_the_host_for_its_own_delay(int voters) {
    var script = new LeaseScript(voters);
    script.open(0, "healthy");
    var before = script.lookUp(0, "healthy");
    var _ = script.cluster.delay(0, 2, 1_700);
    var _ = script.cluster.delay(1, 2, 1_700);

    var _ = script.renew(2, "healthy");

    script.run(5_000);
    assertThat(script.lookUp(0, "healthy")).isEqualTo(before);
  }

  @ParameterizedTest(name = "{0} voters")
  @ValueSource(ints = {0, 3})
  void a_node_that_is_set_aside_adopts_nothing_from_a_host_that_only_it_has_lost(int voters) {
    var script = new LeaseScript(voters);
    script.open(0, "healthy");
    var before = script.lookUp(0, "healthy");
    setAside(script, 2);

    var _ = script.cluster.cut(0, 2);

    script.run(15_000);
    assertThat(script.lookUp(0, "healthy")).isEqualTo(before);
  }

  @ParameterizedTest(name = "{0} voters")
  @ValueSource(ints = {0, 3})
  void a_flapping_node_deposes_no_healthy_host(int voters) {
    var script = new LeaseScript(voters);
    script.open(0, "healthy");
    var before = script.lookUp(0, "healthy");

    for (int i = 0; i < 20; i++) {
      Runnable heal = script.cluster.isolate(2);
      script.run(3_000 + 300 * i);
      heal.run();
      script.run(3_000);
      assertThat(script.renew(0, "healthy")).isLessThan(Duration.ofSeconds(1));
    }

    assertThat(script.lookUp(0, "healthy")).isEqualTo(before);
  }

  @ParameterizedTest(name = "{0} ms late")
  @ValueSource(ints = {3_000, 12_000})
  void a_slow_host_keeps_its_lease_only_while_it_renews_it_in_time(int millis) {
    var script = new LeaseScript(0);
    script.open(0, "slow");
    var before = script.lookUp(1, "slow");

    for (int delay = 0; delay < 2 * millis; delay += 250) {
      var _ = script.cluster.delay(0, 1, delay < millis ? 250 : 0);
      script.send(1, new Renew("slow"), _ -> {});
      script.run(500);
    }

    assertThat(script.lookUp(1, "slow").equals(before)).isEqualTo(millis == 3_000);
  }

  @Test
  void a_node_that_returns_waits_for_its_link_to_the_host() {
    var script = new LeaseScript(0);
    script.open(0, "healthy");
    var before = script.lookUp(0, "healthy");
    Runnable healOther = script.cluster.cut(2, 1);
    Runnable healHost = script.cluster.cut(2, 0);
    script.run(5_000);
    healOther.run();
    script.run(400);
    script.cluster.after(500, healHost);

    var _ = script.renew(2, "healthy");

    script.run(5_000);
    assertThat(script.lookUp(0, "healthy")).isEqualTo(before);
  }

  private static void setAside(LeaseScript script, int index) {
    var aside = Set.of(script.cluster.nodes.get(index).id.name());
    script.cluster.nodes.forEach(node -> node.setAside(aside));
  }
}
