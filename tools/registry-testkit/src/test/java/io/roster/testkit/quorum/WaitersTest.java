package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Taken;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryRequest.Release;
import io.roster.net.wire.RegistryRequest.Revoke;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.node.names.claim.Claim;
import io.roster.testkit.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Leases wait for one lock, on simulated nodes whose clocks disagree. */
class WaitersTest {

  private static final long SERIES_MILLIS = 10_000;
  private static final String LOCK = "turn";
  private static final ProcessName NAME = new ProcessName(Claim.LOCK_PREFIX + LOCK);

  private final Simulation simulation = new Simulation(1, false);
  private final List<Program> grants = new ArrayList<>();
  private int leases;

  @SuppressWarnings("NullAway.Init") // each test starts it
  private QuorumSim cluster;

  /** Waits in a series of requests, like the Java client, and releases at once. */
  private final class Program {
    final String id = "lease" + leases++;
    int node;
    int turnsLeft = 1;
    long waitMillis = SERIES_MILLIS;
    boolean roams;

    Program(int node) {
      this(node, Duration.ofHours(1));
    }

    Program(int node, Duration timeToLive) {
      this.node = node;
      long ttl = timeToLive.toNanos();
      cluster
          .nodes
          .get(node)
          .clients
          .ask(ticket -> new ClientLeaseInput.Open(ticket, id, ttl, LeaseOrigin.UNKNOWN), _ -> {});
    }

    void send(OfLease request, Consumer<RegistryReply> then) {
      cluster
          .nodes
          .get(node)
          .clients
          .ask(
              ticket -> new ClientLeaseInput.Request(ticket, request),
              reply -> cluster.after(5, () -> then.accept(reply)));
    }

    void lock() {
      send(new Acquire(id, LOCK, true, Map.of(), waitMillis, 0), this::onReply);
    }

    private void onReply(RegistryReply reply) {
      if (reply instanceof Granted && turnsLeft-- > 0) {
        grants.add(this);
        unlock();
      } else if (reply instanceof Taken && (roams || waitMillis == SERIES_MILLIS)) {
        node = roams ? (node + 1) % 3 : node;
        lock();
      }
    }

    void unlock() {
      send(
          new Release(id, LOCK, true, 0),
          _ -> {
            if (turnsLeft > 0) {
              lock();
            }
          });
    }

    @Override
    public String toString() {
      return id;
    }
  }

  @ParameterizedTest(name = "{0} voters, {1} waiters")
  @CsvSource({"0, 30", "3, 60"})
  void waiters_take_turns_in_the_order_of_their_arrival_and_then_go_to_the_back(
      int voters, int count) {
    Program holder = start(voters);
    var all = queue(count, _ -> simulation.random().nextInt(3), it -> it.turnsLeft = 2);
    simulation.runFor(Duration.ofSeconds(11));

    holder.unlock();
    awaitGrants(2 * count);

    assertThat(grants.subList(0, count)).isEqualTo(all);
    assertThat(grants.subList(count, 2 * count)).isEqualTo(all);
    assertThat(cluster.nodes.stream().mapToInt(it -> it.lines.turns).sum())
        .isBetween(2 * count, 2 * count * 11 / 10);
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(cluster.nodes).noneMatch(it -> it.lines.table.hasLine(NAME));
  }

  @Test
  @Tag("slow")
  void a_thousand_waiters_keep_their_order() {
    waiters_take_turns_in_the_order_of_their_arrival_and_then_go_to_the_back(3, 1_000);
  }

  @Test
  void a_busy_lock_changes_hands_with_little_more_than_one_write_to_the_store() {
    Program holder = start(0);
    var _ = queue(100, i -> i / 50, _ -> {});

    holder.unlock();
    awaitGrants(100);

    assertThat(cluster.nodes.stream().mapToInt(it -> it.storeOperations).sum()).isBetween(110, 140);
  }

  @Test
  void a_lock_that_one_program_keeps_taking_saves_most_releases_in_the_store() {
    Program only = start(0);
    simulation.runFor(Duration.ofSeconds(1));
    only.turnsLeft = 100;

    only.unlock();
    awaitGrants(100);

    assertThat(cluster.nodes.stream().mapToInt(it -> it.storeOperations).sum()).isBetween(110, 170);
  }

  @Test
  void a_lease_keeps_its_place_when_each_request_goes_to_another_node() {
    Program holder = start(3);
    var all =
        queue(
            9,
            i -> i % 3,
            it -> {
              it.roams = true;
              it.waitMillis = it.node * 3_000L + 4_000;
            });
    simulation.runFor(Duration.ofSeconds(25));

    holder.unlock();
    awaitGrants(9);

    assertThat(grants).isEqualTo(all);
  }

  @Test
  void waiters_that_gave_up_or_whose_lease_ended_delay_nobody() {
    Program holder = start(3);
    var ended = queue(20, i -> i % 3, _ -> {});
    var _ = queue(20, i -> i % 3, it -> it.waitMillis = 1_000);
    var last = queue(1, _ -> 1, _ -> {});
    simulation.runFor(Duration.ofSeconds(1));
    ended.forEach(it -> it.send(new Revoke(it.id), _ -> {}));
    simulation.runFor(Duration.ofMillis(100));
    assertThat(cluster.nodes).allMatch(it -> it.lines.table.count(NAME) == 1);

    holder.unlock();

    assertThat(awaitGrants(1)).isLessThan(Duration.ofMillis(200));
    assertThat(grants).isEqualTo(last);
  }

  @ParameterizedTest(name = "{0} voters, they wait on node {1}")
  @CsvSource({"3, 2", "0, 1"})
  void the_300_leases_of_a_paused_node_delay_the_others_once(int voters, int entry) {
    Program holder = start(voters);
    var _ = queue(300, _ -> 2, it -> it.node = entry);
    var healthy = queue(4, i -> i % 2, it -> it.turnsLeft = 10);
    var _ = cluster.nodes.get(2).pause();

    holder.unlock();

    assertThat(awaitGrants(1)).isLessThan(Duration.ofSeconds(3));
    assertThat(awaitGrants(40)).isLessThan(Duration.ofSeconds(3));
    assertThat(grants).hasSameElementsAs(healthy);
  }

  @Test
  void with_voters_a_lease_keeps_its_turn_while_its_home_is_paused() {
    Program holder = start(3);
    var all = queue(9, i -> i % 3, it -> it.node = 1);
    var _ = cluster.nodes.get(2).pause();
    holder.unlock();
    assertThat(awaitGrants(9)).isLessThan(Duration.ofSeconds(3));
    assertThat(grants).isEqualTo(all);
  }

  @Test
  void a_lease_does_not_wait_behind_others_for_a_lock_that_it_has() {
    Program holder = start(3);
    Program next = queue(2, i -> i, it -> it.turnsLeft = 0).getFirst();
    var replies = new ArrayList<RegistryReply>();
    for (Program program : List.of(holder, next)) {
      program.send(new Acquire(program.id, LOCK, true, Map.of(), 60_000, 0), replies::add);
    }
    simulation.runUntil("the holder's reply", Duration.ofMillis(100), () -> replies.size() == 1);

    holder.unlock();
    simulation.runFor(Duration.ofSeconds(2));

    assertThat(replies).hasSize(2).allMatch(Granted.class::isInstance);
  }

  @Test
  void the_order_outlasts_a_long_wait_among_programs_that_keep_giving_up() {
    Program holder = start(3);
    var patient = queue(6, i -> i % 3, _ -> {});
    var _ =
        queue(
            30,
            i -> i % 3,
            it -> {
              it.roams = true;
              it.waitMillis = 500;
            });
    simulation.runFor(Duration.ofSeconds(25));

    holder.unlock();

    assertThat(awaitGrants(36)).isLessThan(Duration.ofSeconds(3));
    assertThat(grants.subList(0, 6)).isEqualTo(patient);
  }

  @Test
  void an_expiry_ends_a_wait_at_once_and_passes_a_held_lock_on() {
    start(3).unlock();
    var holder = new Program(0, Duration.ofSeconds(5));
    var waiter = new Program(1, Duration.ofSeconds(2));
    var replies = new ArrayList<RegistryReply>();
    for (Program program : List.of(holder, waiter)) {
      simulation.runFor(Duration.ofMillis(100));
      program.send(new Acquire(program.id, LOCK, true, Map.of(), 60_000, 0), replies::add);
    }
    var _ = queue(1, _ -> 2, _ -> {});

    simulation.runFor(Duration.ofSeconds(2));

    assertThat(replies).hasExactlyElementsOfTypes(Granted.class, RegistryReply.Failed.class);
    assertThat(awaitGrants(1)).isBetween(Duration.ofSeconds(2), Duration.ofMillis(3_200));
  }

  @Test
  void the_waiters_of_a_crashed_node_delay_the_others_once() {
    Program holder = start(3);
    var _ = queue(300, _ -> 2, _ -> {});
    var healthy = queue(4, i -> i % 2, _ -> {});
    cluster.nodes.get(2).crash();

    holder.unlock();

    assertThat(awaitGrants(4)).isLessThan(Duration.ofSeconds(2));
    assertThat(grants).isEqualTo(healthy);
  }

  @Test
  void with_voters_a_grant_takes_one_commit_on_any_node() {
    start(3).unlock();
    for (int node = 0; node < 3; node++) {
      var program = new Program(node);
      simulation.runFor(Duration.ofMillis(100));
      long before = commits();
      program.lock();
      awaitGrants(node + 1);

      assertThat(commits() - before).isOne();
    }
  }

  @Test
  void with_voters_a_release_and_the_next_grant_share_a_commit() {
    Program holder = start(3);
    var _ = queue(60, _ -> simulation.random().nextInt(3), _ -> {});
    cluster.wires().forEach(it -> it.hopNanos = 100_000);
    simulation.runFor(Duration.ofMillis(100));
    long before = commits();
    holder.unlock();
    awaitGrants(60);

    assertThat(commits() - before).isBetween(60L, 66L);
  }

  @Test
  void with_voters_the_waiters_that_join_a_long_line_share_a_commit() {
    var _ = start(3);
    var late = List.of(new Program(1), new Program(1), new Program(1));
    var _ = queue(4, _ -> 2, _ -> {});
    simulation.runFor(Duration.ofMillis(100));
    long before = commits();
    for (Program program : late) {
      program.lock();
      simulation.runFor(Duration.ofMillis(2));
    }
    simulation.runFor(Duration.ofMillis(100));

    assertThat(commits() - before).isOne();
  }

  private long commits() {
    return cluster.nodes.get(cluster.leader()).disk.syncs();
  }

  /** Returns the holder of the lock. */
  private Program start(int voters) {
    cluster = new QuorumSim(simulation, 3, _ -> voters);
    cluster.isStoreShared = true;
    simulation.runFor(Duration.ofSeconds(11));
    return queue(1, _ -> 0, it -> it.turnsLeft = 0).getFirst();
  }

  private List<Program> queue(int count, IntUnaryOperator host, Consumer<Program> setUp) {
    var all = IntStream.range(0, count).map(host).mapToObj(Program::new).toList();
    simulation.runFor(Duration.ofMillis(100));
    for (Program program : all) {
      setUp.accept(program);
      program.lock();
      simulation.runFor(Duration.ofMillis(10));
    }
    return all;
  }

  private Duration awaitGrants(int count) {
    return simulation.runUntil(
        count + " grants", Duration.ofMinutes(3), () -> grants.size() >= count);
  }
}
