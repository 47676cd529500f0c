package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallResult;
import io.roster.junit.Scripted.Message;
import io.roster.node.RosterNode;
import io.roster.worker.Durability;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker is not passivated while it has something that would end with its process. */
class PinnedWorkersTest {

  private static final Duration IDLE = Duration.ofMinutes(3);
  private static final Duration DAY = Duration.ofDays(1);

  private final Scripted words = new Scripted();
  private final WorkerType<List<String>, Message, String> type = words.perId;

  /** Each function takes something, and returns the action that gives it up. */
  private Map<String, Function<WorkerContext, Runnable>> resources(RosterNode node) {
    Pid other = node.system().spawn(self -> self.receive());
    var all = new ConcurrentHashMap<String, Function<WorkerContext, Runnable>>();
    all.put("sendAfter", it -> it.sendAfter(DAY, words.add("x"))::cancel);
    all.put("timers", it -> it.timers().after(DAY, () -> {})::cancel);
    all.put("monitor", it -> with(it.self().monitor(other), it.self()::demonitor));
    all.put("alias", it -> with(it.self().alias(), it.self()::unalias));
    all.put("lock", it -> node.locks().tryLock("lock").orElseThrow()::close);
    all.put("local", it -> with(it.self().register("l"), _ -> it.self().unregister("l")));
    all.put(
        "global",
        it -> {
          var name = new ProcessName("further");
          var _ = it.names().register(name, it.self().pid());
          return () -> it.names().unregister(name, it.self().pid());
        });
    all.put(
        "topic",
        it -> {
          it.subscribe("news");
          return () -> it.unsubscribe("news");
        });
    all.put(
        "link",
        it -> {
          it.self().link(other);
          return () -> it.self().unlink(other);
        });
    all.put(
        "group",
        it ->
            with(
                node.groups().join("g", it.self().pid()),
                _ -> node.groups().leave("g", it.self().pid())));
    all.put(
        "nodes",
        it ->
            with(
                node.nodes().monitor(it.self().pid()),
                _ -> node.nodes().demonitor(it.self().pid())));
    return all;
  }

  private static <T> Runnable with(T taken, Consumer<T> release) {
    return () -> release.accept(taken);
  }

  private List<String> running(TestCluster cluster, Iterable<String> ids) {
    var found = new ArrayList<String>();
    for (String id : ids) {
      if (Rows.runs(cluster, type.nameOf(id))) {
        found.add(id);
      }
    }
    return found;
  }

  @ParameterizedTest(name = "voters: {0}")
  @ValueSource(booleans = {false, true})
  void it_runs_until_it_has_given_up_what_it_holds(boolean hasVoters) {
    try (var cluster = TestCluster.start(TestCluster.optionsOf(1, hasVoters), type)) {
      var resources = resources(cluster.node());
      var releases = new ConcurrentHashMap<String, Runnable>();
      resources.forEach(
          (id, take) ->
              words.run(cluster.worker(type, id), it -> releases.put(id, take.apply(it))));

      cluster.advance(Duration.ofHours(1));
      assertThat(running(cluster, resources.keySet())).hasSameElementsAs(resources.keySet());

      releases.forEach((id, release) -> words.run(cluster.worker(type, id), _ -> release.run()));
      cluster.settle();
      cluster.advance(IDLE.multipliedBy(2));
      assertThat(running(cluster, resources.keySet())).isEmpty();
    }
  }

  @Test
  void a_timer_beyond_the_idle_timeout_fires_and_the_worker_is_passivated_after_it() {
    try (var cluster = TestCluster.start(1, type)) {
      var worker = cluster.worker(type, "1");
      words.run(worker, it -> it.sendAfter(DAY, words.add("due")));

      cluster.advance(DAY);
      cluster.advance(IDLE);

      assertThat(Rows.runs(cluster, type.nameOf("1"))).isFalse();
      assertThat(words.read(worker)).containsExactly("due");
    }
  }

  @Test
  void a_subscriber_without_a_stored_state_starts_again_after_a_move() {
    words.onStart = (worker, _) -> worker.subscribe("news");
    List<String> ids = IntStream.range(0, 10).mapToObj(String::valueOf).toList();
    try (var cluster = TestCluster.start(2, type)) {
      ids.forEach(id -> words.read(cluster.worker(type, id)));

      cluster.leave("a");
      cluster.advance(IDLE);
      var _ = cluster.node().topics().publish("news", words.add("heard"));
      cluster.settle();

      assertThat(ids).allMatch(id -> words.read(cluster.worker(type, id)).contains("heard"));
    }
  }

  /** A state counts three times, and the pinned ones may have 30% of the heap. */
  @Test
  void further_pins_are_refused_when_the_pinned_workers_fill_their_share_of_the_heap() {
    long heap = Runtime.getRuntime().maxMemory();
    String large = "x".repeat(Math.clamp(heap / 100, 1, 8 << 20));
    var unstored = type.withDurability(new Durability.OnMove());
    Scripted.Script pin =
        turn -> {
          turn.words().add(large);
          turn.worker().sendAfter(DAY, new Scripted.Adopt(List.of("due")));
          turn.reply().reply(List.of());
        };
    try (var cluster = TestCluster.start(1, RosterCluster.DATABASE, unstored)) {
      int pinned = (int) (heap * 0.3 / 3 / large.length()) + 2;
      var results =
          IntStream.range(0, pinned + 1)
              .mapToObj(id -> words.call(cluster.worker(unstored, "" + id), pin))
              .toList();

      assertThat(Scripted.failureOf(results.getLast())).asString().contains("fill the heap");
      words.write(cluster.worker(unstored, "" + pinned), "it runs without a pin");
      cluster.advance(DAY);
      assertThat(words.read(cluster.worker(unstored, "0"))).containsExactly("due");
      assertThat(words.call(cluster.worker(unstored, "new"), pin))
          .isInstanceOf(CallResult.Replied.class);
    }
  }
}
