package io.roster.junit;

import static io.roster.junit.Difference.GRANTS_IN_A_SPLIT;
import static io.roster.junit.Owners.eventually;
import static io.roster.junit.Owners.idle;
import static io.roster.junit.Owners.kill;
import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.SendResult;
import io.roster.core.signal.ExitReason;
import io.roster.node.RosterNode;
import io.roster.node.common.internal.Inline;
import io.roster.node.names.NameEvent;
import io.roster.node.names.claim.Claim;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;

/** Registrations, releases, transfers and watches of the names of processes. */
class GlobalNamesTest {

  private static final ProcessName ORDERS = new ProcessName("orders");

  @AutoClose private static final ReusedClusters CLUSTERS = new ReusedClusters();

  private TestCluster cluster;
  private RosterNode a;
  private RosterNode b;
  private RosterNode c;

  @BeforeEach
  void start(Mode mode) {
    cluster = CLUSTERS.take(mode);
    a = cluster.node("a");
    b = cluster.node("b");
    c = cluster.node("c");
  }

  @AfterEach
  void stop(Mode mode) {
    CLUSTERS.giveBack(mode);
  }

  private void eventuallyEverywhere(ProcessName name, Pid owner) {
    eventually(
        () -> {
          for (var node : cluster.nodes()) {
            assertThat(node.names().whereis(name)).contains(owner);
          }
        });
  }

  @Nested
  class Prefixes {

    private List<String> listed(String prefix) {
      return b.names().streamClaims(prefix).map(claim -> claim.name().value()).sorted().toList();
    }

    @ModeTest
    void names_are_listed_counted_and_watched_by_prefix_without_locks() {
      var events = new CopyOnWriteArrayList<NameEvent>();
      var _ = b.names().watchPrefix("room/", events::add);
      var one = idle(a);
      var two = idle(c);
      a.names().register("rooms", one);
      var _ = a.locks().tryLock("room/1").orElseThrow();
      a.names().register("room/1", one);
      c.names().register(new ProcessName("room/2"), two, Map.of("zone", "north"));

      eventually(() -> assertThat(events).hasSize(2));
      assertThat(listed("room/")).containsExactly("room/1", "room/2");
      assertThat(listed("$")).isEmpty();
      assertThat(Stream.of("", "room/", "room/1", "x", "$", "$lock/").map(b.names()::count))
          .containsExactly(3L, 2L, 1L, 0L, 0L, 0L);

      cluster.kill("a");

      eventually(() -> assertThat(events).hasSize(3));
      assertThat(events.getLast())
          .isEqualTo(new NameEvent.Unregistered(new ProcessName("room/1"), one));
      eventually(() -> assertThat(listed("")).containsExactly("room/2"));
      assertThat(b.names().count("")).isOne();
    }

    @ModeTest
    void a_lookup_of_an_invalid_name_is_an_error() {
      assertThatThrownBy(() -> a.names().whereis("")).isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Nested
  class Register {

    @ModeTest
    void the_owner_is_known_here_immediately_and_everywhere_soon() {
      var pid = idle(a);

      assertThat(a.names().register(ORDERS, pid))
          .isEqualTo(new Registration.Registered(ORDERS, pid));

      assertThat(a.names().whereis(ORDERS)).contains(pid);
      eventuallyEverywhere(ORDERS, pid);
    }

    @ModeTest
    void a_taken_name_is_refused_on_every_node_with_its_owner() {
      var pid = idle(a);
      a.names().register(ORDERS, pid);

      for (var node : cluster.nodes()) {
        assertThat(node.names().register(ORDERS, idle(node)))
            .isEqualTo(new Registration.AlreadyRegistered(ORDERS, pid));
      }
    }

    @ModeTest
    void the_same_claim_again_changes_nothing() {
      var pid = idle(a);
      a.names().register(ORDERS, pid);

      assertThat(a.names().register(ORDERS, pid))
          .isEqualTo(new Registration.Registered(ORDERS, pid));
    }

    @ModeTest
    void a_dead_process_gets_no_name() {
      var pid = idle(a);
      kill(a, pid);

      assertThat(a.names().register(ORDERS, pid)).isEqualTo(new Registration.NotAlive(ORDERS, pid));
      assertThat(a.names().names()).isEmpty();
    }

    @ModeTest
    void any_node_can_register_a_process_of_another() {
      var pid = idle(b);

      assertThat(a.names().register(ORDERS, pid, Map.of("zone", "north")))
          .isEqualTo(new Registration.Registered(ORDERS, pid));

      assertThat(a.names().whereis(ORDERS)).contains(pid);
      assertThat(a.names().claim(ORDERS).map(Claim::metadata)).contains(Map.of("zone", "north"));
      assertThat(b.names().whereis(ORDERS)).contains(pid);
      assertThat(a.names().register(ORDERS, idle(c)))
          .isEqualTo(new Registration.AlreadyRegistered(ORDERS, pid));
      kill(b, pid);
      eventually(() -> assertThat(a.names().whereis(ORDERS)).isEmpty());
      assertThat(a.names().register(ORDERS, pid)).isEqualTo(new Registration.NotAlive(ORDERS, pid));
    }

    @ModeTest
    void a_process_of_a_node_that_cannot_be_reached_gets_no_name() {
      var pid = idle(a);
      cluster.kill("a");

      assertThat(b.names().register(ORDERS, pid))
          .isEqualTo(new Registration.Refused(ORDERS, "no link to node a#1"));
    }

    @ModeTest
    @SuppressWarnings("NullAway") // passes null on purpose
    void a_missing_argument_fails_only_the_caller() {
      var pid = idle(a);

      assertThatThrownBy(() -> a.names().register((ProcessName) null, pid)).hasMessage("name");
      assertThatThrownBy(() -> a.names().unregister((ProcessName) null, pid)).hasMessage("name");
      assertThatThrownBy(() -> a.names().transfer(ORDERS, null, pid)).hasMessage("from");

      assertThat(a.names().register(ORDERS, pid)).isInstanceOf(Registration.Registered.class);
    }

    @ModeTest
    void of_many_claims_on_all_nodes_at_once_one_is_granted() {
      var outcomes =
          cluster.nodes().stream()
              .flatMap(
                  node ->
                      List.of(idle(node), idle(node), idle(node)).stream()
                          .map(pid -> node.names().registerAsync(ORDERS, pid, Map.of())))
              .toList();

      var registered =
          outcomes.stream()
              .map(CompletableFuture::join)
              .filter(Registration.Registered.class::isInstance)
              .toList();
      assertThat(registered).hasSize(1);
    }

    @ModeTest
    void register_or_get_counts_the_present_owner_as_success() {
      var pid = idle(a);
      a.names().register(ORDERS, pid);

      assertThat(b.names().registerOrGet(ORDERS, idle(b)))
          .isEqualTo(new Registration.Registered(ORDERS, pid));
    }

    @ModeTest
    void metadata_is_replicated_with_the_claim() {
      a.names().register(ORDERS, idle(a), Map.of("zone", "north"));

      eventually(
          () ->
              assertThat(c.names().claim(ORDERS).map(Claim::metadata))
                  .contains(Map.of("zone", "north")));
    }

    @ModeTest
    void register_all_registers_many_names() {
      var claims = new HashMap<ProcessName, Pid>();
      for (int i = 0; i < 1_000; i++) {
        claims.put(new ProcessName("n" + i), idle(a));
      }

      assertThat(a.names().registerAll(claims).values())
          .allMatch(Registration.Registered.class::isInstance);

      eventually(() -> assertThat(b.names().names()).isEqualTo(a.names().names()).hasSize(1_000));
    }
  }

  @Nested
  class Release {

    @ModeTest
    void a_name_is_free_on_its_node_before_monitors_fire() throws Exception {
      var heard = new CompletableFuture<Boolean>();
      var pid = idle(a);
      a.names().register(ORDERS, pid);
      a.system().whenExited(pid, _ -> heard.complete(a.names().whereis(ORDERS).isEmpty()));

      a.system().exit(pid, ExitReason.killed());

      assertThat(heard.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @ModeTest
    void the_name_can_be_taken_again_at_once_on_any_node() {
      var pid = idle(a);
      a.names().register(ORDERS, pid);
      eventuallyEverywhere(ORDERS, pid);
      kill(a, pid);

      var next = idle(b);
      assertThat(b.names().register(ORDERS, next))
          .isEqualTo(new Registration.Registered(ORDERS, next));
      eventuallyEverywhere(ORDERS, next);
    }

    @ModeTest
    void an_exit_releases_exactly_the_names_of_that_process() {
      var other = idle(a);
      a.names().register(ORDERS, other);
      var pid = idle(a);
      var claims = new HashMap<ProcessName, Pid>();
      for (int i = 0; i < 1_000; i++) {
        claims.put(new ProcessName("n" + i), pid);
      }
      a.names().registerAll(claims);

      kill(a, pid);

      assertThat(a.names().names()).containsOnlyKeys(ORDERS);
      eventually(() -> assertThat(b.names().names()).containsOnlyKeys(ORDERS));
    }

    @ModeTest
    void linked_owners_that_end_together_free_all_their_names_everywhere() {
      cluster.addNode();
      cluster.addNode();
      var roots = new HashMap<RosterNode, Pid>();
      cluster.nodes().forEach(node -> roots.put(node, node.system().spawn(chain(node, 40))));
      awaitNames(5 * 40);

      roots.forEach((node, root) -> node.system().exit(root, ExitReason.killed()));

      awaitNames(0);
    }

    /** Registers a name, spawns the next linked owner and waits. */
    private static ProcessBody chain(RosterNode node, int count) {
      return self -> {
        node.names().register(node.id().name() + "-" + count, self.pid());
        if (count > 1) {
          self.spawnLink(chain(node, count - 1));
        }
        self.receive();
      };
    }

    private void awaitNames(int count) {
      eventually(
          () -> cluster.nodes().forEach(it -> assertThat(it.names().names()).hasSize(count)));
    }

    @ModeTest
    void only_the_owner_can_release_a_name() {
      var pid = idle(a);
      a.names().register(ORDERS, pid);

      assertThat(a.names().unregister(ORDERS, idle(a))).isFalse();
      assertThat(a.names().whereis(ORDERS)).contains(pid);
      assertThat(a.names().unregister(ORDERS, pid)).isTrue();
      assertThat(a.names().whereis(ORDERS)).isEmpty();
      eventually(() -> assertThat(c.names().whereis(ORDERS)).isEmpty());
    }

    @ModeTest
    void any_node_can_release_the_name_of_any_process() {
      var pid = idle(a);
      a.names().register(ORDERS, pid);
      eventuallyEverywhere(ORDERS, pid);

      assertThat(b.names().unregister(ORDERS, idle(a))).isFalse();
      assertThat(b.names().unregister(ORDERS, pid)).isTrue();

      assertThat(b.names().whereis(ORDERS)).isEmpty();
      assertThat(a.names().whereis(ORDERS)).isEmpty();
      assertThat(a.system().isAlive(pid)).isTrue();
    }

    @ModeTest
    void a_name_of_a_node_that_cannot_be_reached_is_not_released() {
      var pid = idle(a);
      cluster.kill("a");

      assertThat(b.names().unregister(ORDERS, pid)).isFalse();
    }

    @ModeTest
    void the_names_of_a_node_that_is_gone_are_free() {
      var pid = idle(a);
      a.names().register(ORDERS, pid);
      eventuallyEverywhere(ORDERS, pid);

      cluster.kill("a");

      eventually(() -> assertThat(b.names().whereis(ORDERS)).isEmpty());
      var next = idle(b);
      assertThat(b.names().register(ORDERS, next))
          .isEqualTo(new Registration.Registered(ORDERS, next));
    }
  }

  @Nested
  class Transfer {

    @ModeTest
    void re_register_replaces_the_owner_and_lets_it_live() {
      var before = idle(a);
      a.names().register(ORDERS, before);
      eventuallyEverywhere(ORDERS, before);
      var after = idle(b);

      assertThat(b.names().reRegister(ORDERS, after))
          .isEqualTo(new Registration.Registered(ORDERS, after));

      eventuallyEverywhere(ORDERS, after);
      assertThat(a.system().isAlive(before)).isTrue();
      assertThat(b.names().conflicts()).isEmpty();
    }

    @ModeTest
    void any_node_can_replace_the_owner_by_a_process_of_another() {
      a.names().register(ORDERS, idle(a));
      var after = idle(b);

      assertThat(c.names().reRegister(ORDERS, after))
          .isEqualTo(new Registration.Registered(ORDERS, after));

      assertThat(c.names().whereis(ORDERS)).contains(after);
      eventuallyEverywhere(ORDERS, after);
    }

    @ModeTest
    void owners_that_replace_one_another_at_once_all_live() {
      var pids = new ConcurrentHashMap<Pid, RosterNode>();
      for (int i = 0; i < 60; i++) {
        var name = new ProcessName("contended-" + i);
        var outcomes =
            Stream.concat(cluster.nodes().stream(), cluster.nodes().stream())
                .map(
                    node ->
                        CompletableFuture.supplyAsync(
                            () -> {
                              var pid = idle(node);
                              pids.put(pid, node);
                              return node.names().reRegister(name, pid);
                            },
                            Thread::startVirtualThread))
                .toList();

        assertThat(outcomes)
            .allSatisfy(one -> assertThat(one.join()).isInstanceOf(Registration.Registered.class));
        eventually(
            () -> {
              assertThat(cluster.nodes().stream().map(it -> it.names().whereis(name)).distinct())
                  .hasSize(1);
              assertThat(a.names().whereis(name)).isPresent();
            });
      }

      for (var node : cluster.nodes()) {
        assertThat(node.names().conflicts()).isEmpty();
      }
      pids.forEach((pid, node) -> assertThat(node.system().isAlive(pid)).isTrue());
    }

    @ModeTest
    void transfer_moves_the_name_whichever_node_asks() {
      for (var caller : List.of(a, b, c)) {
        var name = new ProcessName("moved-by-" + caller.id().name());
        var from = idle(a);
        var to = idle(b);
        a.names().register(name, from, Map.of("k", "v"));
        eventuallyEverywhere(name, from);
        long epoch = a.names().claim(name).orElseThrow().epoch();

        assertThat(caller.names().transfer(name, from, to))
            .isEqualTo(new Registration.Registered(name, to));

        eventuallyEverywhere(name, to);
        var claim = b.names().claim(name).orElseThrow();
        assertThat(claim.epoch()).isGreaterThan(epoch);
        assertThat(claim.metadata()).isEqualTo(Map.of("k", "v"));
      }
    }

    @ModeTest
    void transfer_from_another_process_returns_the_current_owner() {
      var owner = idle(a);
      a.names().register(ORDERS, owner);
      eventuallyEverywhere(ORDERS, owner);

      assertThat(b.names().transfer(ORDERS, idle(a), idle(b)))
          .isEqualTo(new Registration.AlreadyRegistered(ORDERS, owner));
    }
  }

  @Nested
  class Watching {

    @ModeTest
    void every_change_of_a_name_is_delivered_in_order() throws Exception {
      var events = new LinkedBlockingQueue<NameEvent>();
      try (var _ = c.names().watch(ORDERS, events::add)) {
        var first = idle(a);
        a.names().register(ORDERS, first);
        var second = idle(b);
        eventuallyEverywhere(ORDERS, first);
        b.names().reRegister(ORDERS, second);
        eventuallyEverywhere(ORDERS, second);
        kill(b, second);

        assertThat(events.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
            .isEqualTo(new NameEvent.Registered(ORDERS, first));
        assertThat(events.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
            .isEqualTo(new NameEvent.Moved(ORDERS, first, second));
        assertThat(events.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
            .isEqualTo(new NameEvent.Unregistered(ORDERS, second));
      }
    }

    @ModeTest
    void await_returns_the_owner_when_there_is_one() {
      var found =
          CompletableFuture.supplyAsync(
              () -> c.names().await(ORDERS, TIMEOUT), Thread::startVirtualThread);

      var pid = idle(a);
      a.names().register(ORDERS, pid);

      assertThat(found.join()).contains(pid);
    }

    @ModeTest
    void await_returns_nothing_on_timeout() {
      assertThat(c.names().await(ORDERS, Duration.ofMillis(10))).isEmpty();
    }
  }

  @Nested
  class Send {

    @ModeTest
    void a_message_reaches_the_owner_by_name() throws Exception {
      var received = new CompletableFuture<Object>();
      var pid = a.system().spawn(self -> received.complete(self.receive()));
      a.names().register(ORDERS, pid);

      assertThat(a.names().send(ORDERS, "hello")).isInstanceOf(SendResult.Delivered.class);

      assertThat(received.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("hello");
    }

    @ModeTest
    void an_unknown_name_is_reported_to_the_sender() {
      assertThat(b.names().send(ORDERS, "hello"))
          .isEqualTo(
              new SendResult.NoSuchProcess(
                  new io.roster.core.identity.Named(ORDERS, new NodeName("b"))));
    }
  }

  @Nested
  class Heal {

    @ModeTest(onlyWithoutVoters = GRANTS_IN_A_SPLIT)
    void a_loser_can_trap_the_conflict_before_its_grace_is_over() throws Exception {
      var older = idle(b);
      var heard = new CompletableFuture<Object>();
      cluster.split("a");
      b.names().register(ORDERS, older);
      // Across a split, only the wall clock orders claims, and only to the millisecond.
      long registeredMillis = System.currentTimeMillis();
      await().atMost(TIMEOUT).until(() -> System.currentTimeMillis() > registeredMillis);
      var trapping = new CompletableFuture<Boolean>();
      var newer =
          a.system()
              .spawn(
                  self -> {
                    self.trapExits(true);
                    trapping.complete(true);
                    heard.complete(self.receive());
                    self.receive();
                  });
      assertThat(trapping.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(a.names().register(ORDERS, newer)).isInstanceOf(Registration.Registered.class);

      cluster.heal();

      assertThat(String.valueOf(heard.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)))
          .contains("NameConflict");
      eventuallyEverywhere(ORDERS, older);
      cluster.advance(a.names().options().loserGrace());
      eventually(() -> assertThat(a.system().isAlive(newer)).isFalse());
      eventually(
          () -> {
            for (var node : cluster.nodes()) {
              assertThat(node.names().conflicts())
                  .singleElement()
                  .satisfies(conflict -> assertThat(conflict.loser().owner()).isEqualTo(newer));
            }
          });
    }
  }

  @ModeTest
  void pids_of_an_unknown_node_are_never_found() {
    assertThat(a.names().whereis(new ProcessName("nobody"))).isEmpty();
    assertThat(a.names().self()).isEqualTo(new NodeId(new NodeName("a"), 1));
  }

  @ModeTest
  void names_survive_a_restart_of_their_part() {
    var pid = idle(a);
    var crash = new ProcessName("crash");
    a.names().register(ORDERS, pid);
    try (var _ =
        a.names()
            .watch(
                crash,
                (NameEvent.Listener & Inline)
                    _ -> {
                      throw new AssertionError("crashes the part");
                    })) {
      assertThat(a.names().register(crash, pid)).isInstanceOf(Registration.Registered.class);
    }

    eventuallyEverywhere(crash, pid);
    eventuallyEverywhere(ORDERS, pid);
  }
}
