package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Comparators;
import io.roster.core.identity.ProcessName;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Renewed;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Release;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The recovery of large and of many leases on a slow network. A whole copy takes 8 s. */
class LeaseRecoveryTest {
  private static final int NAMES = 2_000;
  private static final long BYTES = NAMES * 1_000L;
  private static final long BITS_PER_SECOND = BYTES;
  private static final Map<String, String> METADATA = Map.of("k", "x".repeat(1_000));
  private static final Duration SECOND = Duration.ofSeconds(1);

  @SuppressWarnings("NullAway.Init") // each test starts it
  private LeaseScript script;

  @ParameterizedTest(name = "{0} voters")
  @ValueSource(ints = {0, 3})
  void an_adoption_between_equal_records_sends_no_names(int voters) {
    start(voters);
    fill(0, NAMES);
    crashHost();

    var _ = script.renew(1, "large");

    assertThat(script.cluster.sentBytes()).isLessThan(BYTES / 20);
    assertThat(slowestRenewalUntil(() -> claimsOn(1) + claimsOn(2) == NAMES)).isLessThan(SECOND);
    assertThat(script.cluster.sentBytes()).as("with each new claim once").isLessThan(BYTES * 3 / 2);
  }

  @ParameterizedTest(name = "adopted by node {0}")
  @ValueSource(ints = {1, 2})
  void an_adoption_between_unequal_records_sends_the_difference(int adopter) {
    start(0);
    fill(0, NAMES - 10);
    keepChangesFromLastNode();
    script.send(0, new Release("large", "large", false, 0), _ -> {});
    fill(NAMES - 10, NAMES);
    crashHost();

    var _ = script.renew(adopter, "large");

    assertThat(script.cluster.sentBytes()).isLessThan(BYTES / 20);
    assertThat(reservationsOn(2)).isEqualTo(NAMES);
    assertThat(script.cluster.nodes.get(2).table.reservation(new ProcessName("large"))).isEmpty();
  }

  @Test
  void a_peer_without_the_record_counts_for_other_leases_at_once_and_for_that_one_when_it_has_it() {
    startWithMissingRecord();
    var replies = new ArrayList<RegistryReply>();

    Duration slowest =
        slowestRenewalUntil(
            () -> {
              script.send(1, new Renew("large"), replies::add);
              return replies.contains(new Done());
            });

    assertThat(reservationsOn(2)).isEqualTo(NAMES);
    assertThat(slowest).isLessThan(SECOND);
    assertThat(script.cluster.sentBytes()).isLessThan(BYTES * 3 / 2);
  }

  @Test
  void an_expiry_sends_no_metadata() {
    script = new LeaseScript(0);
    script.open(0, "large");
    fill(0, NAMES);
    script.run(90_000);
    script.cluster.setBandwidth(BITS_PER_SECOND);

    runUntil(() -> reservationsOn(2) == 0);

    assertThat(script.cluster.sentBytes()).isLessThan(BYTES / 4);
  }

  @Test
  void a_transfer_goes_on_where_a_broken_link_has_stopped_it() {
    startWithMissingRecord();
    script.send(1, new Renew("large"), _ -> {});
    runUntil(() -> script.cluster.sentBytes() > BYTES * 3 / 4);

    for (boolean isUp : List.of(false, true)) {
      script.cluster.nodes.get(1).setLink(script.cluster.nodes.get(2).id, isUp);
      script.cluster.nodes.get(2).setLink(script.cluster.nodes.get(1).id, isUp);
      script.run(500);
    }

    runUntil(() -> reservationsOn(2) == NAMES);
    assertThat(script.cluster.sentBytes()).isLessThan(BYTES * 3 / 2);
  }

  @Test
  void a_new_link_carries_no_names_of_a_large_lease_that_both_nodes_have() {
    start(0);
    fill(0, NAMES);
    Runnable heal = script.cluster.cut(1, 2);
    script.run(5_000);
    script.cluster.setBandwidth(BITS_PER_SECOND);

    heal.run();

    script.run(3_000);
    assertThat(script.cluster.sentBytes()).isLessThan(BYTES / 20);
  }

  @Test
  void a_node_that_returns_gets_no_names_of_small_leases_again() {
    start(0);
    var metadata = Map.of("k", "x".repeat(120));
    for (int i = 0; i < 200; i++) {
      script.open(0, "n" + i);
      script.send(0, new Acquire("n" + i, "n" + i, false, metadata, 0, 0), _ -> {});
    }
    script.run(500);
    script.cluster.setBandwidth(BITS_PER_SECOND);

    for (boolean isUp : List.of(false, true)) {
      script.cluster.nodes.get(1).setLink(script.cluster.nodes.get(2).id, isUp);
      script.cluster.nodes.get(2).setLink(script.cluster.nodes.get(1).id, isUp);
      script.run(500);
    }

    assertThat(script.cluster.sentBytes()).isLessThan(2 * 200 * 200);
  }

  @Test
  void a_requested_name_and_a_small_lease_are_restored_before_the_rest() {
    start(0);
    fill(0, NAMES);
    script.open(0, "late");
    crashHost();
    var _ = script.renew(1, "large");
    runUntil(() -> claimsOn(1) > 0);
    var _ = script.renew(1, "late");

    var _ = script.register(1, "large", "n" + (NAMES - 1));
    var _ = script.register(1, "large", "n" + NAMES / 2);
    runUntil(
        () ->
            script
                .cluster
                .nodes
                .get(1)
                .table
                .table()
                .claim("late")
                .filter(it -> QuorumSim.index(it.owner().node()) != 0)
                .isPresent());

    assertThat(claimsOn(1)).isLessThan(NAMES / 2);
  }

  @ParameterizedTest(name = "{0} voters")
  @ValueSource(ints = {0, 3})
  @Tag("slow")
  void renewals_do_not_queue_behind_the_adoptions_of_many_leases(int voters) {
    start(voters);
    var ids = IntStream.range(0, NAMES).mapToObj(it -> "n" + it).toList();
    ids.forEach(id -> script.open(0, id));
    crashHost();

    ids.forEach(id -> script.send(1, new Renew(id), _ -> {}));

    assertThat(slowestRenewalUntil(() -> claimsOn(1) + claimsOn(2) >= NAMES)).isLessThan(SECOND);
  }

  @Test
  void many_leases_are_renewed_before_they_are_adopted() {
    start(0);
    var ids = IntStream.range(0, 800).mapToObj(it -> "n" + it).toList();
    ids.forEach(id -> script.open(0, id));
    crashHost();
    script.run(10_000);
    var _ = script.cluster.delay(2, 1, 500);
    var replies = new ArrayList<RegistryReply>();

    ids.forEach(id -> script.send(1, new Renew(id), replies::add));
    script.run(1_600);

    assertThat(replies).hasSameSizeAs(ids).containsOnly(new Done());
    assertThat(script.cluster.nodes.get(1).clients.processes).hasSizeLessThan(ids.size());
    runUntil(() -> claimsOn(1) == ids.size());
  }

  @Test
  void a_batch_does_not_renew_a_lease_whose_expiry_the_node_has_missed() {
    script = new LeaseScript(0);
    script.open(0, "n0");
    script.run(99_000);
    var _ = script.cluster.cut(0, 2);
    runUntil(() -> reservationsOn(1) == 0);
    assertThat(reservationsOn(2)).isOne();
    SimQuorumNode last = script.cluster.nodes.getLast();
    last.setLink(script.cluster.nodes.getFirst().id, false);
    var replies = new ArrayList<RegistryReply>();

    last.clients.ask(ticket -> new ClientLeaseInput.RenewMany(ticket, List.of("n0")), replies::add);

    runUntil(() -> !replies.isEmpty());
    assertThat(((Renewed) replies.getFirst()).replies()).singleElement().isNotEqualTo(new Done());
  }

  @Test
  void a_node_that_lacks_a_record_after_its_pause_shows_the_name_while_the_host_leaves() {
    start(0);
    IntStream.range(0, 5_000).forEach(it -> script.open(1, "old" + it));
    Runnable resume = script.cluster.freeze(2);
    script.run(3_000);
    script.open(0, "n0");
    script.run(3_000);
    List.of(0, 1).forEach(node -> script.cluster.delay(2, node, 500));
    var _ = script.cluster.delay(1, 2, 300);
    resume.run();
    var table = script.cluster.nodes.get(2).table.table();
    runUntil(() -> table.claim("n0").isPresent());
    assertThat(reservationsOn(2)).isZero();

    var _ = script.cluster.stop(List.of(script.cluster.nodes.getFirst()));

    for (int millis = 0; millis < 10_000; millis += 10) {
      script.run(10);
      assertThat(table.claim("n0")).as("after %d ms", millis).isPresent();
    }
    assertThat(claimsOn(1) + claimsOn(2)).isOne();
  }

  @Test
  void a_host_leaves_without_a_node_that_does_not_catch_up() {
    start(0);
    script.open(0, "n0");
    var _ = script.cluster.nodes.getLast().pause();
    var _ = script.register(0, "large", "missed");
    script.cluster.nodes.getFirst().clients.leave(() -> {});

    script.run(2_500);
    assertThat(script.cluster.nodes.getFirst().clients.processes).hasSize(2);
    runUntil(() -> script.cluster.nodes.getFirst().clients.processes.size() < 2);
  }

  private void start(int voters) {
    script = new LeaseScript(voters);
    script.open(0, "large");
    script.open(1, "small");
  }

  private void startWithMissingRecord() {
    script = new LeaseScript(0);
    script.open(1, "small");
    keepChangesFromLastNode();
    script.open(0, "large");
    fill(0, NAMES);
    crashHost();
  }

  private void keepChangesFromLastNode() {
    var nodes = script.cluster.nodes;
    nodes.getFirst().clients.send(new ClientLeaseInput.LinkDown(nodes.getLast().id));
  }

  private void fill(int from, int to) {
    var replies = new ArrayList<RegistryReply>();
    for (int i = from; i < to; i++) {
      script.send(0, new Acquire("large", "n" + i, false, METADATA, 0, 0), replies::add);
    }
    runUntil(() -> replies.size() == to - from);
    assertThat(replies).hasOnlyElementsOfType(Granted.class);
  }

  private void crashHost() {
    script.cluster.crash(0);
    List.of(1, 2).forEach(node -> script.cluster.cut(node, 0)); // so that it counts no bytes
    script.cluster.setBandwidth(BITS_PER_SECOND);
  }

  /** Renews the small lease through a node that is not its host. */
  private Duration slowestRenewalUntil(BooleanSupplier isDone) {
    Duration slowest = Duration.ZERO;
    for (int i = 0; !isDone.getAsBoolean(); i++) {
      assertThat(i).as("renewals before the recovery").isLessThan(2_000);
      slowest = Comparators.max(slowest, script.renew(2, "small"));
      script.run(20);
    }
    return slowest;
  }

  private void runUntil(BooleanSupplier isDone) {
    for (int i = 0; !isDone.getAsBoolean(); i++) {
      assertThat(i).as("tenths of a second").isLessThan(600);
      script.run(100);
    }
  }

  private long claimsOn(int node) {
    SimQuorumNode host = script.cluster.nodes.get(node);
    return names().flatMap(it -> host.table.table().claimOf(it.value(), host.id).stream()).count();
  }

  private long reservationsOn(int node) {
    return names()
        .flatMap(it -> script.cluster.nodes.get(node).table.reservation(it).stream())
        .count();
  }

  private static Stream<ProcessName> names() {
    return IntStream.range(0, NAMES).mapToObj(it -> new ProcessName("n" + it));
  }
}
