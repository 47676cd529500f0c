package io.roster.node.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.SendResult;
import io.roster.core.signal.ExitReason;
import io.roster.junit.internal.InMemoryNameStore;
import io.roster.node.common.internal.Inline;
import io.roster.node.names.NamesCluster.NamesNode;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class GlobalNamesIT {

  private static final ProcessName ORDERS = new ProcessName("orders");
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final InMemoryNameStore store = new InMemoryNameStore();
  private final SplitStore storeOfA = new SplitStore(store);
  private final NamesCluster cluster =
      new NamesCluster(
          NamesOptions.DEFAULT
              .withRegisterTimeout(TIMEOUT.multipliedBy(3))
              .withLoserGrace(Duration.ofSeconds(5)),
          node -> node.id().name().value().equals("a") ? storeOfA : store);
  private final NamesNode a = cluster.start("a");
  private final NamesNode b = cluster.start("b");
  private final NamesNode c = cluster.start("c");

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void eventually(org.awaitility.core.ThrowingRunnable assertion) {
    await().atMost(TIMEOUT).untilAsserted(assertion);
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

    @Test
    void names_are_listed_counted_and_watched_by_prefix_without_locks() {
      var events = new CopyOnWriteArrayList<NameEvent>();
      var _ = b.names().watchPrefix("room/", events::add);
      var one = a.spawn();
      var two = c.spawn();
      a.names().register("rooms", one);
      a.names().register("$lock/room/1", one);
      a.names().register("room/1", one);
      c.names().register(new ProcessName("room/2"), two, Map.of("zone", "north"));

      eventually(() -> assertThat(events).hasSize(2));
      assertThat(listed("room/")).containsExactly("room/1", "room/2");
      assertThat(listed("$")).isEmpty();
      assertThat(Stream.of("", "room/", "room/1", "x", "$", "$lock/").map(b.names()::count))
          .containsExactly(3L, 2L, 1L, 0L, 0L, 0L);

      cluster.crash(a);

      eventually(() -> assertThat(events).hasSize(3));
      assertThat(events.getLast())
          .isEqualTo(new NameEvent.Unregistered(new ProcessName("room/1"), one));
      eventually(() -> assertThat(listed("")).containsExactly("room/2"));
      assertThat(b.names().count("")).isOne();
    }

    @Test
    void a_lookup_of_an_invalid_name_is_an_error() {
      assertThatThrownBy(() -> a.names().whereis("")).isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Nested
  class Register {

    @Test
    void the_owner_is_known_here_immediately_and_everywhere_soon() {
      var pid = a.spawn();

      assertThat(a.names().register(ORDERS, pid))
          .isEqualTo(new Registration.Registered(ORDERS, pid));

      assertThat(a.names().whereis(ORDERS)).contains(pid);
      eventuallyEverywhere(ORDERS, pid);
    }

    @Test
    void a_taken_name_is_refused_on_every_node_with_its_owner() {
      var pid = a.spawn();
      a.names().register(ORDERS, pid);

      for (var node : cluster.nodes()) {
        assertThat(node.names().register(ORDERS, node.spawn()))
            .isEqualTo(new Registration.AlreadyRegistered(ORDERS, pid));
      }
    }

    @Test
    void the_same_claim_again_changes_nothing() {
      var pid = a.spawn();
      a.names().register(ORDERS, pid);

      assertThat(a.names().register(ORDERS, pid))
          .isEqualTo(new Registration.Registered(ORDERS, pid));
    }

    @Test
    void a_dead_process_gets_no_name() {
      var pid = a.spawn();
      a.kill(pid);

      assertThat(a.names().register(ORDERS, pid)).isEqualTo(new Registration.NotAlive(ORDERS, pid));
      assertThat(a.names().names()).isEmpty();
    }

    @Test
    void any_node_can_register_a_process_of_another() {
      var pid = b.spawn();

      assertThat(a.names().register(ORDERS, pid, Map.of("zone", "north")))
          .isEqualTo(new Registration.Registered(ORDERS, pid));

      assertThat(a.names().whereis(ORDERS)).contains(pid);
      assertThat(a.names().claim(ORDERS).map(Claim::metadata)).contains(Map.of("zone", "north"));
      assertThat(b.names().whereis(ORDERS)).contains(pid);
      assertThat(a.names().register(ORDERS, c.spawn()))
          .isEqualTo(new Registration.AlreadyRegistered(ORDERS, pid));
      b.kill(pid);
      eventually(() -> assertThat(a.names().whereis(ORDERS)).isEmpty());
      assertThat(a.names().register(ORDERS, pid)).isEqualTo(new Registration.NotAlive(ORDERS, pid));
    }

    @Test
    void a_process_of_a_node_that_cannot_be_reached_gets_no_name() {
      var pid = a.spawn();
      cluster.crash(a);

      // The outcome is Unknown at the moment when gossip reports the crash.
      eventually(
          () ->
              assertThat(b.names().register(ORDERS, pid))
                  .isEqualTo(new Registration.Refused(ORDERS, "no link to node a#1")));
    }

    @Test
    void a_call_to_a_dead_node_fails_immediately() {
      var pid = a.spawn();
      a.names().register(ORDERS, pid);
      a.names().close();
      var given = CompletableFuture.supplyAsync(() -> b.names().unregister(ORDERS, pid));
      await().during(Duration.ofMillis(300)).until(() -> !given.isDone());

      cluster.split(a);

      assertThat(given).succeedsWithin(TIMEOUT).isEqualTo(false);
    }

    @Test
    void a_registration_on_a_dead_node_completes_on_the_names_thread_and_can_be_retried() {
      var options = NamesOptions.DEFAULT.withRegisterTimeout(Duration.ofMinutes(1));
      try (var slow = new NamesCluster(options, _ -> new SilentStore())) {
        var caller = slow.start("caller");
        var ended = slow.start("ended");
        var pid = ended.spawn();
        eventually(() -> assertThat(caller.node().membership().members()).hasSize(2));
        var thread =
            caller
                .names()
                .registerAsync(ORDERS, pid, Map.of())
                .thenApply(_ -> Thread.currentThread().getName());

        slow.declareDead(ended);

        assertThat(thread).succeedsWithin(TIMEOUT).isEqualTo("names@caller");
        assertThat(caller.names().registerAsync(ORDERS, pid, Map.of()))
            .succeedsWithin(TIMEOUT)
            .isEqualTo(new Registration.Refused(ORDERS, "no link to node ended#1"));
      }
    }

    @Test
    @SuppressWarnings("NullAway") // passes null on purpose
    void a_missing_argument_fails_only_the_caller() {
      var pid = a.spawn();

      assertThatThrownBy(() -> a.names().register((ProcessName) null, pid)).hasMessage("name");
      assertThatThrownBy(() -> a.names().unregister((ProcessName) null, pid)).hasMessage("name");
      assertThatThrownBy(() -> a.names().transfer(ORDERS, null, pid)).hasMessage("from");

      assertThat(a.names().register(ORDERS, pid)).isInstanceOf(Registration.Registered.class);
    }

    @Test
    void of_many_claims_on_all_nodes_at_once_one_is_granted() {
      var outcomes =
          cluster.nodes().stream()
              .flatMap(
                  node ->
                      List.of(node.spawn(), node.spawn(), node.spawn()).stream()
                          .map(pid -> node.names().registerAsync(ORDERS, pid, Map.of())))
              .toList();

      var registered =
          outcomes.stream()
              .map(CompletableFuture::join)
              .filter(Registration.Registered.class::isInstance)
              .toList();
      assertThat(registered).hasSize(1);
    }

    @Test
    void register_or_get_counts_the_present_owner_as_success() {
      var pid = a.spawn();
      a.names().register(ORDERS, pid);

      assertThat(b.names().registerOrGet(ORDERS, b.spawn()))
          .isEqualTo(new Registration.Registered(ORDERS, pid));
    }

    @Test
    void metadata_is_replicated_with_the_claim() {
      a.names().register(ORDERS, a.spawn(), Map.of("zone", "north"));

      eventually(
          () ->
              assertThat(c.names().claim(ORDERS).map(Claim::metadata))
                  .contains(Map.of("zone", "north")));
    }

    @Test
    void register_all_registers_many_names() {
      var claims = new HashMap<ProcessName, Pid>();
      for (int i = 0; i < 1_000; i++) {
        claims.put(new ProcessName("n" + i), a.spawn());
      }

      assertThat(a.names().registerAll(claims).values())
          .allMatch(Registration.Registered.class::isInstance);

      eventually(() -> assertThat(b.names().names()).isEqualTo(a.names().names()).hasSize(1_000));
    }
  }

  @Nested
  class Release {

    @Test
    void a_name_is_free_on_its_node_before_monitors_fire() throws Exception {
      var heard = new CompletableFuture<Boolean>();
      var pid = a.spawn();
      a.names().register(ORDERS, pid);
      a.system().whenExited(pid, _ -> heard.complete(a.names().whereis(ORDERS).isEmpty()));

      a.system().exit(pid, ExitReason.killed());

      assertThat(heard.get(10, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void the_name_can_be_taken_again_at_once_on_any_node() {
      var pid = a.spawn();
      a.names().register(ORDERS, pid);
      eventuallyEverywhere(ORDERS, pid);
      a.kill(pid);

      var next = b.spawn();
      assertThat(b.names().register(ORDERS, next))
          .isEqualTo(new Registration.Registered(ORDERS, next));
      eventuallyEverywhere(ORDERS, next);
    }

    @Test
    void an_exit_releases_exactly_the_names_of_that_process() {
      var other = a.spawn();
      a.names().register(ORDERS, other);
      var pid = a.spawn();
      var claims = new HashMap<ProcessName, Pid>();
      for (int i = 0; i < 1_000; i++) {
        claims.put(new ProcessName("n" + i), pid);
      }
      a.names().registerAll(claims);

      a.kill(pid);

      assertThat(a.names().names()).containsOnlyKeys(ORDERS);
      eventually(() -> assertThat(b.names().names()).containsOnlyKeys(ORDERS));
    }

    @Test
    void only_the_owner_can_release_a_name() {
      var pid = a.spawn();
      a.names().register(ORDERS, pid);

      assertThat(a.names().unregister(ORDERS, a.spawn())).isFalse();
      assertThat(a.names().whereis(ORDERS)).contains(pid);
      assertThat(a.names().unregister(ORDERS, pid)).isTrue();
      assertThat(a.names().whereis(ORDERS)).isEmpty();
      eventually(() -> assertThat(c.names().whereis(ORDERS)).isEmpty());
    }

    @Test
    void any_node_can_release_the_name_of_any_process() {
      var pid = a.spawn();
      a.names().register(ORDERS, pid);
      eventuallyEverywhere(ORDERS, pid);

      assertThat(b.names().unregister(ORDERS, a.spawn())).isFalse();
      assertThat(b.names().unregister(ORDERS, pid)).isTrue();

      assertThat(b.names().whereis(ORDERS)).isEmpty();
      assertThat(a.names().whereis(ORDERS)).isEmpty();
      assertThat(a.system().isAlive(pid)).isTrue();
    }

    @Test
    void a_name_of_a_node_that_cannot_be_reached_is_not_released() {
      var pid = a.spawn();
      cluster.crash(a);

      assertThat(b.names().unregister(ORDERS, pid)).isFalse();
    }

    @Test
    void the_names_of_a_node_that_is_gone_are_free() {
      var pid = a.spawn();
      a.names().register(ORDERS, pid);
      eventuallyEverywhere(ORDERS, pid);

      cluster.crash(a);

      eventually(() -> assertThat(b.names().whereis(ORDERS)).isEmpty());
      var next = b.spawn();
      assertThat(b.names().register(ORDERS, next))
          .isEqualTo(new Registration.Registered(ORDERS, next));
    }
  }

  @Nested
  class Transfer {

    @Test
    void re_register_replaces_the_owner_and_lets_it_live() {
      var before = a.spawn();
      a.names().register(ORDERS, before);
      eventuallyEverywhere(ORDERS, before);
      var after = b.spawn();

      assertThat(b.names().reRegister(ORDERS, after))
          .isEqualTo(new Registration.Registered(ORDERS, after));

      eventuallyEverywhere(ORDERS, after);
      assertThat(a.system().isAlive(before)).isTrue();
      assertThat(b.names().conflicts()).isEmpty();
    }

    @Test
    void any_node_can_replace_the_owner_by_a_process_of_another() {
      a.names().register(ORDERS, a.spawn());
      var after = b.spawn();

      assertThat(c.names().reRegister(ORDERS, after))
          .isEqualTo(new Registration.Registered(ORDERS, after));

      assertThat(c.names().whereis(ORDERS)).contains(after);
      eventuallyEverywhere(ORDERS, after);
    }

    @Test
    void owners_that_replace_one_another_at_once_all_live() {
      var pids = new ConcurrentHashMap<Pid, NamesNode>();
      for (int i = 0; i < 60; i++) {
        var name = new ProcessName("contended-" + i);
        var outcomes =
            Stream.concat(cluster.nodes().stream(), cluster.nodes().stream())
                .map(
                    node ->
                        CompletableFuture.supplyAsync(
                            () -> {
                              var pid = node.spawn();
                              pids.put(pid, node);
                              return node.names().reRegister(name, pid);
                            }))
                .toList();

        assertThat(outcomes)
            .allSatisfy(one -> assertThat(one.join()).isInstanceOf(Registration.Registered.class));
        eventually(
            () -> {
              assertThat(cluster.agreeOn(name)).isTrue();
              assertThat(a.names().whereis(name)).isPresent();
            });
      }

      for (var node : cluster.nodes()) {
        assertThat(node.names().conflicts()).isEmpty();
      }
      pids.forEach((pid, node) -> assertThat(node.system().isAlive(pid)).isTrue());
    }

    @Test
    void transfer_moves_the_name_whichever_node_asks() {
      for (var caller : List.of(a, b, c)) {
        var name = new ProcessName("moved-by-" + caller.node().id().name());
        var from = a.spawn();
        var to = b.spawn();
        a.names().register(name, from, Map.of("k", "v"));
        eventuallyEverywhere(name, from);
        long epoch = a.names().claim(name).orElseThrow().epoch();

        assertThat(caller.names().transfer(name, from, to))
            .isEqualTo(new Registration.Registered(name, to));

        eventuallyEverywhere(name, to);
        var claim = b.names().claim(name).orElseThrow();
        assertThat(claim.epoch()).isEqualTo(epoch + 1);
        assertThat(claim.metadata()).isEqualTo(Map.of("k", "v"));
      }
    }

    @Test
    void transfer_from_another_process_returns_the_current_owner() {
      var owner = a.spawn();
      a.names().register(ORDERS, owner);
      eventuallyEverywhere(ORDERS, owner);

      assertThat(b.names().transfer(ORDERS, a.spawn(), b.spawn()))
          .isEqualTo(new Registration.AlreadyRegistered(ORDERS, owner));
    }
  }

  @Nested
  class Watching {

    @Test
    void every_change_of_a_name_is_delivered_in_order() throws Exception {
      var events = new LinkedBlockingQueue<NameEvent>();
      try (var _ = c.names().watch(ORDERS, events::add)) {
        var first = a.spawn();
        a.names().register(ORDERS, first);
        var second = b.spawn();
        eventuallyEverywhere(ORDERS, first);
        b.names().reRegister(ORDERS, second);
        eventuallyEverywhere(ORDERS, second);
        b.kill(second);

        assertThat(events.poll(10, TimeUnit.SECONDS))
            .isEqualTo(new NameEvent.Registered(ORDERS, first));
        assertThat(events.poll(10, TimeUnit.SECONDS))
            .isEqualTo(new NameEvent.Moved(ORDERS, first, second));
        assertThat(events.poll(10, TimeUnit.SECONDS))
            .isEqualTo(new NameEvent.Unregistered(ORDERS, second));
      }
    }

    @Test
    void await_returns_the_owner_when_there_is_one() {
      var found = CompletableFuture.supplyAsync(() -> c.names().await(ORDERS, TIMEOUT));

      var pid = a.spawn();
      a.names().register(ORDERS, pid);

      assertThat(found.join()).contains(pid);
    }

    @Test
    void await_returns_nothing_on_timeout() {
      assertThat(c.names().await(ORDERS, Duration.ofMillis(10))).isEmpty();
    }
  }

  @Nested
  class Send {

    @Test
    void a_message_reaches_the_owner_by_name() throws Exception {
      var received = new CompletableFuture<Object>();
      var pid = a.system().spawn(self -> received.complete(self.receive()));
      a.names().register(ORDERS, pid);

      assertThat(a.names().send(ORDERS, "hello")).isInstanceOf(SendResult.Delivered.class);

      assertThat(received.get(10, TimeUnit.SECONDS)).isEqualTo("hello");
    }

    @Test
    void an_unknown_name_is_reported_to_the_sender() {
      assertThat(b.names().send(ORDERS, "hello"))
          .isEqualTo(
              new SendResult.NoSuchProcess(
                  new io.roster.core.identity.Named(ORDERS, new NodeName("b"))));
    }
  }

  @Nested
  class Heal {

    @Test
    void a_loser_can_trap_the_conflict_before_its_grace_is_over() throws Exception {
      var older = b.spawn();
      var heard = new CompletableFuture<Object>();
      cluster.split(a);
      storeOfA.split();
      eventually(
          () -> assertThat(a.node().membership().members()).filteredOn(m -> !m.isUp()).hasSize(2));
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
      assertThat(trapping.get(20, TimeUnit.SECONDS)).isTrue();
      assertThat(a.names().register(ORDERS, newer)).isInstanceOf(Registration.Registered.class);

      cluster.heal();
      storeOfA.heal();

      assertThat(String.valueOf(heard.get(20, TimeUnit.SECONDS))).contains("NameConflict");
      eventuallyEverywhere(ORDERS, older);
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

  /** One node's view of a shared store. During a split, the node has an empty store of its own. */
  private static final class SplitStore implements NameStore {

    private final InMemoryNameStore shared;
    private volatile InMemoryNameStore current;

    SplitStore(InMemoryNameStore shared) {
      this.shared = shared;
      current = shared;
    }

    void split() {
      current = new InMemoryNameStore();
    }

    void heal() {
      InMemoryNameStore own = current;
      current = shared;
      shared.merge(own);
    }

    @Override
    public void submit(StoreOperation operation, Consumer<StoreAnswer> done) {
      current.submit(operation, done);
    }

    @Override
    public void scan(Consumer<List<StoredName.Held>> found) {
      current.scan(found);
    }

    @Override
    public void onRepair(Consumer<Predicate<ProcessName>> listener) {
      shared.onRepair(listener);
    }

    @Override
    public void close() {
      current.close();
    }
  }

  /** A store that never replies. */
  private static final class SilentStore implements NameStore {

    @Override
    public void submit(StoreOperation operation, Consumer<StoreAnswer> done) {}

    @Override
    public void scan(Consumer<List<StoredName.Held>> found) {}

    @Override
    public void onRepair(Consumer<Predicate<ProcessName>> listener) {}

    @Override
    public void close() {}
  }

  @Test
  void pids_of_an_unknown_node_are_never_found() {
    assertThat(a.names().whereis(new ProcessName("nobody"))).isEmpty();
    assertThat(a.names().self()).isEqualTo(new NodeId(new NodeName("a"), 1));
  }

  @Test
  void a_queued_claim_of_a_dead_node_is_never_visible() {
    var resume = new CompletableFuture<Boolean>();
    var visible = new CompletableFuture<Boolean>();

    var blocker = new ProcessName("blocker");
    a.names().register(new ProcessName("synced"), a.spawn());
    assertThat(b.names().await(new ProcessName("synced"), TIMEOUT)).isPresent();
    try (var _ = b.names().watch(blocker, (NameEvent.Listener & Inline) _ -> resume.join());
        var _ =
            b.names()
                .watch(
                    ORDERS,
                    (NameEvent.Listener & Inline)
                        _ -> visible.complete(b.names().whereis(ORDERS).isPresent()))) {
      a.names().register(blocker, a.spawn());
      a.names().register(ORDERS, a.spawn());
      cluster.declareDead(a);
      eventually(() -> assertThat(b.names().names()).isEmpty());

      resume.complete(true);

      assertThat(visible).succeedsWithin(TIMEOUT).isEqualTo(false);
    }
  }

  @Test
  void names_survive_a_restart_of_their_part() {
    var pid = a.spawn();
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
