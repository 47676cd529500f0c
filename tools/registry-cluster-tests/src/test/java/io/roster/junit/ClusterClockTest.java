package io.roster.junit;

import static io.roster.junit.Baskets.add;
import static io.roster.junit.Baskets.items;
import static io.roster.junit.Baskets.owner;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerSignal;
import io.roster.worker.Durability;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerType;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

@RosterCluster(modules = Basket.class)
class ClusterClockTest {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MILLISECOND = Duration.ofMillis(1);

  record Count(ReplyTo<Integer> replyTo) {}

  /** Counts how often it was idle for a second. */
  static final class Idler implements GenServer<Integer, Count> {
    @Override
    public Init<Integer> init(ProcessContext self) {
      return Init.ok(0);
    }

    @Override
    public Next<Integer> handle(Count message, Integer count) {
      message.replyTo().reply(count);
      return Next.proceed(count).withIdleTimeout(SECOND);
    }

    @Override
    public Next<Integer> handleSignal(ServerSignal signal, Integer count) {
      return Next.proceed(count + 1);
    }
  }

  @Test
  void a_periodic_timer_fires_once_for_each_period_and_sees_its_time(TestCluster cluster) {
    Instant start = cluster.clock().instant();
    var seen = new CopyOnWriteArrayList<Long>();
    cluster
        .node("b")
        .system()
        .spawn(
            self -> {
              while (true) {
                var _ = self.sendAfter(Duration.ofSeconds(10), self.pid(), "tick");
                var _ = self.receive();
                seen.add(Duration.between(start, cluster.clock().instant()).toSeconds());
              }
            });

    cluster.advance(Duration.ofSeconds(45));

    assertThat(seen).containsExactly(10L, 20L, 30L, 40L);
  }

  @Test
  void the_effects_of_a_timer_on_other_nodes_are_complete_on_return(TestCluster cluster) {
    var node = cluster.node("a");
    var count = new AtomicInteger();
    node.system()
        .spawn(
            self -> {
              var _ = self.sendAfter(SECOND, self.pid(), "go");
              var _ = self.receive();
              for (int i = 0; i < 20; i++) {
                count.addAndGet(add(node.worker(Basket.TYPE, "id" + i), "item"));
              }
            });

    cluster.advance(SECOND);

    assertThat(count).hasValue(20);
  }

  @Test
  void faults_neither_move_the_clock_nor_passivate_workers() {
    var type = Basket.TYPE.withIdleTimeout(SECOND);
    try (var cluster = TestCluster.start(1, type)) {
      Instant start = cluster.clock().instant();
      var fired = new AtomicInteger();
      var _ = cluster.node().system().timers().after(MILLISECOND, fired::incrementAndGet);
      add(cluster.worker(type, "ada"), "book");

      cluster.addNode();
      cluster.leave("b");

      assertThat(fired).hasValue(0);
      assertThat(cluster.clock().instant()).isEqualTo(start);
      assertThat(owner(cluster.node(), "basket/ada")).isPresent();
    }
  }

  @Test
  void an_idle_worker_is_passivated_on_time_and_returns_with_its_state(TestCluster cluster) {
    add(cluster.worker(Basket.TYPE, "ada"), "book");
    var node = cluster.node(cluster.nodeOf(Basket.TYPE, "ada"));
    Pid first = owner(node, "basket/ada").orElseThrow();

    cluster.advance(Duration.ofMinutes(2).minus(MILLISECOND));
    assertThat(owner(node, "basket/ada")).contains(first);

    cluster.advance(MILLISECOND);
    assertThat(node.system().isAlive(first)).isFalse();
    assertThat(cluster.node().fleet().workers().getFirst().isIdle()).isTrue();
    assertThat(items(cluster.worker(Basket.TYPE, "ada"))).containsOnly("book");
  }

  @Test
  void a_timer_fires_although_it_is_longer_than_the_idle_timeout(TestCluster cluster) {
    var basket = cluster.worker(Basket.TYPE, "ada");
    add(basket, "book");
    basket.cast(new Basket.EmptyAfter(300));

    cluster.advance(Duration.ofHours(1));

    assertThat(items(basket)).isEmpty();
  }

  @Test
  void idle_timeouts_of_servers_and_workers_follow_the_clock() {
    var type = WorkerType.perId("idler", Idler.class, _ -> new Idler());
    try (var cluster = TestCluster.start(1, type)) {
      var server = cluster.node().system().start(new Idler());
      var worker = cluster.worker(type, "ada");
      assertThat(List.of(server.call(Count::new), worker.call(Count::new))).containsOnly(0);

      cluster.advance(SECOND.minus(MILLISECOND));
      assertThat(List.of(server.call(Count::new), worker.call(Count::new))).containsOnly(0);

      cluster.advance(SECOND);
      assertThat(List.of(server.call(Count::new), worker.call(Count::new))).containsOnly(1);
    }
  }

  @Test
  void a_state_with_an_interval_is_stored_only_when_the_clock_moves() {
    var type = Basket.TYPE.withDurability(new Durability.Interval(SECOND));
    try (var cluster = TestCluster.start(2, type)) {
      var basket = cluster.worker(type, "ada");
      add(basket, "stored");
      cluster.advance(SECOND);
      add(basket, "lost");
      cluster.settle();

      cluster.kill(cluster.nodeOf(type, "ada"));

      assertThat(items(basket)).containsOnly("stored");
    }
  }

  @Test
  void timers_of_a_paused_node_fire_when_it_resumes(TestCluster cluster) {
    var fired = new AtomicInteger();
    var _ = cluster.node("b").system().timers().after(SECOND, fired::incrementAndGet);

    cluster.pause("b");
    cluster.advance(SECOND);
    assertThat(fired).hasValue(0);

    cluster.resume("b");
    assertThat(fired).hasValue(1);
  }

  @Test
  void a_worker_that_crashes_repeatedly_restarts_while_the_clock_stands(TestCluster cluster) {
    var basket = cluster.worker(Basket.TYPE, "ada");
    add(basket, "book");

    for (int i = 0; i < 3; i++) {
      basket.cast(new Basket.Fail());
      var _ = basket.call(Basket.Read::new, Duration.ofSeconds(30)); // may fail with the process
      assertThat(items(basket)).containsOnly("book");
    }
  }

  @Test
  void workers_get_the_test_clock_in_place_of_a_system_clock() {
    var zone = ZoneId.of("Europe/Paris");
    var provided = new AtomicReference<>(Clock.systemUTC());
    var type =
        WorkerType.perId(
            "dated",
            Basket.class,
            worker -> {
              provided.set(worker.provided(Clock.class));
              return new Basket();
            });
    RosterModule clock = context -> context.provide(Clock.class, Clock.system(zone));
    try (var cluster = TestCluster.start(1, type, clock)) {
      Instant start = cluster.clock().instant();
      add(cluster.worker(type, "ada"), "book");

      cluster.advance(Duration.ofDays(400));

      assertThat(provided.get().instant()).isEqualTo(start.plus(Duration.ofDays(400)));
      assertThat(provided.get().getZone()).isEqualTo(zone);
    }
  }
}
