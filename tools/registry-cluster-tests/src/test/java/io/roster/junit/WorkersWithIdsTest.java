package io.roster.junit;

import static io.roster.junit.Baskets.add;
import static io.roster.junit.Baskets.items;
import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.junit.Scripted.Message;
import io.roster.node.LeaveReport;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.KeptStates;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.WorkerView;
import io.roster.node.names.NameEvent;
import io.roster.node.names.internal.table.WorkerNames;
import io.roster.worker.Durability;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Names, order, limits and lists of workers with an id, through the public API. */
class WorkersWithIdsTest {

  private final Scripted words = new Scripted();

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }

  @Test
  void an_id_can_be_started_again_as_soon_as_its_stop_returns() {
    try (var cluster = TestCluster.start(3, words.perId)) {
      Fleet fleet = cluster.node().fleet();
      words.write(cluster.worker(words.perId, "x"), "old");

      fleet.stop("words/x");
      cluster.settle();

      assertThat(fleet.start("words/x", words.perId, "")).isInstanceOf(WorkerStart.Started.class);
      assertThat(fleet.start("words/x", words.perId, ""))
          .isInstanceOf(WorkerStart.AlreadyDesired.class);
      assertThat(words.read(cluster.worker(words.perId, "x"))).isEmpty();
    }
  }

  @Test
  void an_id_that_is_killed_in_each_start_fails_its_senders_and_keeps_no_name() {
    var starts = new AtomicInteger();
    words.onStart =
        (worker, _) -> {
          starts.incrementAndGet();
          worker.self().system().exit(worker.self().pid(), ExitReason.killed());
        };
    try (var cluster = TestCluster.start(2, words.perId)) {
      CallResult<?> cast = cluster.worker(words.perId, "x").cast(words.add("one"), TIMEOUT);
      cluster.settle();

      assertThat(failureOf(cast).toString()).contains("NotSent", "cannot start");
      assertThat(starts).hasValue(1);
      assertThat(cluster.node().names().names()).isEmpty();
    }
  }

  @Test
  void pages_list_every_worker_once() {
    var declared = WorkerType.of("job", Basket.class, String.class, (_, _) -> new Basket());
    RosterModule shared = context -> context.message("basket", Basket.Message.class);
    try (var cluster = TestCluster.start(2, words.perId, Basket.TYPE, declared, shared)) {
      Fleet fleet = cluster.node().fleet();
      var _ = fleet.start("middle", declared, "").orElseThrow();
      for (String id : numbers(12)) {
        words.write(cluster.worker(words.perId, id), "x");
        add(cluster.worker(Basket.TYPE, id), "x");
      }

      var paged = new ArrayList<>(fleet.workers("", 7));
      for (int page = 1; page < 4; page++) {
        paged.addAll(fleet.workers(paged.getLast().name().value(), 7));
      }

      assertThat(paged).hasSize(25).extracting(WorkerView::name).isSorted().doesNotHaveDuplicates();
      assertThatThrownBy(() -> fleet.workers("", 0)).hasMessageContaining("limit");
    }
  }

  @Test
  void a_limit_of_ids_holds_where_it_is_set() {
    var limited = words.perId.withIdsMax(5);
    try (var cluster = TestCluster.start(3, limited)) {
      numbers(5).forEach(id -> words.write(cluster.worker(limited, id), "x"));

      CallResult<?> excess = words.call(cluster.worker(limited, "more"), Scripted::replyWords);
      cluster.node().fleet().stop("words/0");
      cluster.settle();

      assertThat(failureOf(excess).toString()).contains("NotSent", "withIdsMax");
      assertThat(words.read(cluster.worker(limited, "more"))).isEmpty();
    }
  }

  @Test
  void casts_keep_their_order_while_nodes_join_and_leave() throws Exception {
    try (var cluster = TestCluster.start(2, words.perId)) {
      List<WorkerRef<Message>> workers =
          numbers(8).stream().map(id -> cluster.node("a").worker(words.perId, id)).toList();
      var isOver = new AtomicBoolean();
      CompletableFuture<Integer> rounds =
          CompletableFuture.supplyAsync(
              () -> {
                int round = 0;
                for (; !isOver.get() || round == 0; round++) {
                  Message next = words.add(Integer.toString(round));
                  workers.forEach(worker -> worker.cast(next, TIMEOUT).orElseThrow());
                  if (round % 20 == 0) {
                    workers.forEach(words::read);
                  }
                }
                return round;
              },
              Thread::startVirtualThread);

      var _ = cluster.addNode();
      cluster.leave("b");
      isOver.set(true);

      List<String> expected = numbers(rounds.get());
      workers.forEach(worker -> assertThat(words.read(worker)).isEqualTo(expected));
    }
  }

  @ModeTest
  void a_name_and_its_monitor_follow_a_move(Mode mode) throws Exception {
    try (var cluster = mode.start(3, words.perId)) {
      numbers(20).forEach(id -> words.write(cluster.worker(words.perId, id), "x"));
      String id =
          numbers(20).stream()
              .filter(it -> cluster.nodeOf(words.perId, it).equals("b"))
              .findFirst()
              .orElseThrow();
      RosterNode observer = cluster.node("a");
      var events = new CopyOnWriteArrayList<NameEvent>();
      var _ = observer.names().watch("words/" + id, events::add);
      var down = new CompletableFuture<Object>();
      var _ =
          observer
              .system()
              .spawn(
                  self -> {
                    var _ = observer.names().ref("words/" + id).monitor(self);
                    down.complete(self.receive());
                  });
      cluster.settle();

      LeaveReport report = cluster.node("b").leave();

      assertThat(report.workersMoved()).isPositive();
      assertThat(cluster.nodeOf(words.perId, id)).isNotEqualTo("b");
      assertThat(events).singleElement().isInstanceOf(NameEvent.Moved.class);
      assertThat(down).isNotDone();
      cluster.advance(Duration.ofMinutes(3));
      assertThat(((Signal.Down) down.get()).reason())
          .isEqualTo(new ExitReason.Shutdown("passivated"));
      assertThat(events).last().isInstanceOf(NameEvent.Unregistered.class);
    }
  }

  @ModeTest
  void the_name_of_a_running_id_is_taken_on_every_node(Mode mode) {
    try (var cluster = mode.start(3, words.perId)) {
      words.write(cluster.worker(words.perId, "x"), "one");
      cluster.settle();

      for (RosterNode node : cluster.nodes()) {
        assertThat(node.names().register("words/x", Baskets.spawnIdle(node)))
            .isInstanceOf(Registration.AlreadyRegistered.class);
      }
    }
  }

  @ModeTest
  void an_id_waits_while_another_process_has_its_name(Mode mode) {
    try (var cluster = mode.start(2, words.perId)) {
      RosterNode node = cluster.node();
      Pid other = Baskets.spawnIdle(node);
      WorkerNames.of(node.system()).reserve(_ -> false); // as before the node knew the type
      var _ = node.names().register("words/x", other);
      cluster.settle();

      CallResult<?> refused = words.call(cluster.worker(words.perId, "x"), Scripted::replyWords);
      node.system().exit(other, ExitReason.killed());
      cluster.settle();

      assertThat(failureOf(refused).toString()).contains("NotSent", "not a worker");
      assertThat(words.read(cluster.worker(words.perId, "x"))).isEmpty();
    }
  }

  @Test
  void unsaved_work_of_a_replaced_worker_continues_or_is_merged_or_kept() {
    var merging = Basket.TYPE.withDurability(new Durability.OnMove());
    var plain = words.perId.withDurability(new Durability.OnMove());
    try (var cluster = TestCluster.start(3, merging, plain)) {
      List<String> ids = numbers(30);
      for (var type : List.of(merging, plain)) {
        ids.forEach(id -> cluster.node().fleet().start(type.nameOf(id), type.alias(), ""));
      }
      cluster.settle();
      ids.forEach(id -> add(cluster.worker(merging, id), "unsaved"));
      ids.forEach(id -> words.write(cluster.worker(plain, id), "unsaved"));
      List<String> baskets =
          ids.stream().filter(id -> cluster.nodeOf(merging, id).equals("c")).toList();
      List<String> lists =
          ids.stream().filter(id -> cluster.nodeOf(plain, id).equals("c")).toList();

      cluster.pause("c");
      add(cluster.worker(merging, baskets.getFirst()), "later");
      words.write(cluster.worker(plain, lists.getFirst()), "later");
      cluster.resume("c");

      assertThat(items(cluster.worker(merging, baskets.getFirst())))
          .containsExactlyInAnyOrder("unsaved", "later");
      lists.stream()
          .skip(1)
          .forEach(
              id -> assertThat(words.read(cluster.worker(plain, id))).containsExactly("unsaved"));
      baskets.forEach(id -> assertThat(items(cluster.worker(merging, id))).contains("unsaved"));
      cluster.settle();
      assertThat(words.read(cluster.worker(plain, lists.getFirst()))).containsExactly("later");
      KeptStates kept = cluster.node().keptStates();
      assertThat(kept.list())
          .singleElement()
          .satisfies(
              state -> {
                assertThat(state.worker()).isEqualTo(plain.nameOf(lists.getFirst()));
                assertThat(kept.read(state.worker(), state.id())).contains(List.of("unsaved"));
                assertThat(kept.discard(state.worker(), state.id())).isTrue();
              });
      assertThat(kept.list()).isEmpty();
    }
  }

  @Test
  void workers_run_only_on_nodes_with_their_role() {
    var type = words.perId.withRole("back");
    try (var cluster = TestCluster.start(1, type)) {
      CallResult<List<String>> nowhere =
          cluster
              .worker(type, "x")
              .call(reply -> words.ask(reply, Scripted::replyWords), Duration.ofMillis(300));

      var _ = cluster.addNode(NodeOptions.loopback("b").withRoles(Set.of("back")));

      assertThat(nowhere).isInstanceOf(CallResult.Failed.class);
      numbers(10).forEach(id -> words.write(cluster.worker(type, id), "x"));
      assertThat(numbers(10)).allMatch(id -> cluster.nodeOf(type, id).equals("b"));
    }
  }
}
