package io.roster.junit;

import static io.roster.junit.Baskets.add;
import static io.roster.junit.Baskets.items;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Part;
import io.roster.core.server.CallFailure;
import io.roster.core.supervisor.Restart;
import io.roster.junit.Scripted.Message;
import io.roster.junit.internal.InMemoryDatabase;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.worker.Durability;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What differs for workers in a database, through the public API. */
class DatabaseTest {

  private final Scripted words = new Scripted();

  private static TestCluster start(int nodes, RosterModule... modules) {
    return TestCluster.start(nodes, RosterCluster.DATABASE, modules);
  }

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }

  @Test
  @RosterCluster(store = RosterCluster.DATABASE, modules = Basket.class)
  void states_outlast_all_nodes(TestCluster cluster) {
    numbers(50).forEach(id -> add(cluster.worker(Basket.TYPE, id), "item " + id));

    cluster.restartAll();

    assertThat(cluster.node().fleet().workers()).hasSize(50).allMatch(WorkerView::isIdle);
    for (String id : numbers(50)) {
      assertThat(items(cluster.worker(Basket.TYPE, id))).containsExactly("item " + id);
    }
  }

  @Test
  void declared_workers_start_again_after_all_nodes_unless_they_were_stopped_or_temporary() {
    var once = WorkerType.of("once", Basket.class, String.class, (_, _) -> new Basket());
    var temporary = once.withRestart(Restart.TEMPORARY);
    try (var cluster = start(3, words.declared, temporary)) {
      Fleet fleet = cluster.node().fleet();
      var _ = fleet.start("kept", words.declared, "").orElseThrow();
      var _ = fleet.start("stopped", words.declared, "").orElseThrow();
      var _ = fleet.start("once", temporary, "").orElseThrow();
      words.write(cluster.worker(words.declared, "kept"), "one");
      assertThat(fleet.stop("stopped")).isTrue();

      cluster.restartAll();

      assertThat(cluster.node().names().names()).containsOnlyKeys(new ProcessName("kept"));
      assertThat(cluster.node().fleet().workers()).hasSize(1);
      assertThat(words.read(cluster.worker(words.declared, "kept"))).containsExactly("one");
    }
  }

  @Test
  void only_one_side_of_a_split_continues() {
    try (var cluster = start(3, words.perId)) {
      numbers(20).forEach(id -> words.write(cluster.worker(words.perId, id), "before"));

      cluster.split("a");

      for (String id : numbers(20)) {
        var refused = words.call(cluster.node("a").worker(words.perId, id), Scripted::replyWords);
        assertThat(failureOf(refused)).isInstanceOf(CallFailure.NotSent.class);
        words.write(cluster.worker(words.perId, id), "during");
      }
      cluster.heal();
      for (String id : numbers(20)) {
        assertThat(words.read(cluster.node("a").worker(words.perId, id)))
            .containsExactly("before", "during");
      }
      assertThat(cluster.node().keptStates().list()).isEmpty();
    }
  }

  /** A node announces its leave before it stops its parts, and the older of two wins a tie. */
  @Test
  void a_node_that_has_left_is_no_rival_while_its_row_still_changes() {
    var database = new InMemoryDatabase("shared", TestStore.SHARDS);
    TestStore store = () -> Optional.of(database);
    try (var cluster = TestCluster.start(TestCluster.optionsOf(2, false), store, words.perId)) {
      words.write(cluster.worker(words.perId, "one"), "before");
      NodeId older = cluster.node("a").id();
      keepRefreshing(database, older, Part.start(cluster.node("b").system(), "refresher"), 1_000);

      cluster.leave("a");

      assertThat(words.read(cluster.worker(words.perId, "one"))).containsExactly("before");
    }
  }

  private static void keepRefreshing(InMemoryDatabase database, NodeId node, Part on, long beats) {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    var _ = database.beat(new NodeTable.Presence(node, address, Set.of(), beats));
    var _ = on.after(Duration.ofMillis(10), () -> keepRefreshing(database, node, on, beats + 1));
  }

  @Test
  void the_other_side_neither_starts_nor_stops_workers() {
    try (var cluster = start(3, words.declared)) {
      cluster.node().fleet().start("old", words.declared, "").orElseThrow();

      cluster.split("a");

      var outside = cluster.node("a").fleet();
      assertThatThrownBy(() -> outside.stop("old")).hasMessageContaining("cut off");
      assertThat(outside.start("new", words.declared, "")).isInstanceOf(WorkerStart.Failed.class);
      cluster.heal();
      assertThat(cluster.node().fleet().workers())
          .map(it -> it.name().value())
          .containsExactly("old");
    }
  }

  @Test
  void a_stopped_id_starts_empty_also_after_all_nodes() {
    try (var cluster = start(3, words.perId)) {
      for (String id : numbers(10)) {
        WorkerRef<Message> worker = cluster.worker(words.perId, id);
        words.write(worker, "old");
        assertThat(cluster.node().fleet().stop(worker.name())).isTrue();
        worker.cast(words.add("new"));
        assertThat(words.read(worker)).containsExactly("new");
      }
      cluster.advance(Duration.ofMinutes(3));
      assertThat(cluster.node().fleet().stop("words/0")).isTrue();
      assertThat(cluster.node().fleet().stop("words/never")).isFalse();

      cluster.restartAll();

      assertThat(cluster.node().fleet().isDesired("words/0")).isFalse();
      assertThat(words.read(cluster.worker(words.perId, "0"))).isEmpty();
      assertThat(words.read(cluster.worker(words.perId, "1"))).containsExactly("new");
    }
  }

  @Test
  void the_last_node_stores_unsaved_work_when_it_leaves() {
    var type = words.perId.withDurability(new Durability.OnMove());
    try (var cluster = start(1, type)) {
      words.write(cluster.worker(type, "x"), "one");

      cluster.leave("a");
      var _ = cluster.addNode("a");

      assertThat(words.read(cluster.worker(type, "x"))).containsExactly("one");
    }
  }

  @Test
  void with_a_quorum_the_side_that_holds_it_continues_although_it_is_smaller() {
    var options =
        Stream.of("a", "b", "c", "d", "e")
            .map(name -> NodeOptions.loopback(name).withQuorum("a", "b", "c"))
            .toList();
    try (var cluster =
        TestCluster.start(options, TestStore.of(RosterCluster.DATABASE), words.perId)) {
      cluster.split("a", "b");

      assertThat(cluster.node("a").quorum().isHeld()).isTrue();
      assertThat(words.read(cluster.node("a").worker(words.perId, "x"))).isEmpty();
      var refused = words.call(cluster.node("d").worker(words.perId, "x"), Scripted::replyWords);
      assertThat(Scripted.failureOf(refused)).isInstanceOf(CallFailure.NotSent.class);
    }
  }
}
