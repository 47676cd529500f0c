package io.roster.node.fleet.internal;

import static io.roster.node.fleet.internal.FleetCluster.contains;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.PendingReply;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.node.fleet.internal.shard.ShardMessage;
import io.roster.proto.memory.wire.MemoryCommand.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node crashes, lost frames and splits while workers run or move. */
@Timeout(120)
@Tag("slow")
final class FleetFaultIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final TallyFleet tallies = new TallyFleet();
  private final FleetCluster cluster = tallies.cluster;

  @AfterEach
  void close() {
    tallies.close();
  }

  @ParameterizedTest(name = "before sending {0}")
  @ValueSource(classes = {ShardMessage.Taken.class, ShardMessage.Settled.class})
  void a_crash_of_the_target_loses_no_worker_and_no_acknowledged_write(
      Class<? extends ShardMessage> last) {
    crashBeforeSending(last);
  }

  @ParameterizedTest(name = "before sending {0}")
  @ValueSource(classes = {ShardMessage.Offer.class, ShardMessage.Forwarded.class})
  void a_crash_of_the_source_loses_no_worker_and_no_acknowledged_write(
      Class<? extends ShardMessage> last) {
    crashBeforeSending(last);
  }

  private void crashBeforeSending(Class<? extends ShardMessage> last) {
    Node clients = cluster.start("clients", 0);
    cluster.start("a");
    cluster.start("b");
    List<ProcessName> names = tallies.startAll(clients, 40);
    try (var load = new TallyLoad(clients, names, true)) {
      await().atMost(TIMEOUT).until(() -> load.acknowledged() > 200);
      var victim = new AtomicReference<Optional<Node>>(Optional.empty());
      cluster.loses =
          (sender, frame) -> {
            if (contains(frame, last)
                && victim.compareAndSet(Optional.empty(), Optional.of(sender))) {
              var _ = Thread.ofPlatform().start(() -> cluster.kill(sender));
            }
            return victim.get().filter(sender::equals).isPresent();
          };

      cluster.start("c");

      await().atMost(TIMEOUT).until(() -> victim.get().isPresent());
      await().atMost(TIMEOUT).until(() -> cluster.nodes().size() == 3);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(running()).as(this::describe).isEqualTo(names.size()));
      tallies.awaitPlaced(clients, names);
      int before = load.acknowledged();
      await().atMost(TIMEOUT).until(() -> load.acknowledged() > before + 200);
      load.finish();
      assertThat(running()).isEqualTo(names.size());
      for (ProcessName name : names) {
        assertThat(TallyLoad.numbers(clients, name))
            .as("%s", name)
            .doesNotHaveDuplicates()
            .isSorted()
            .containsAll(load.byName().getOrDefault(name, List.of()));
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @ValueSource(
      classes = {
        ShardMessage.Offer.class,
        ShardMessage.Taken.class,
        ShardMessage.Forwarded.class,
        ShardMessage.Settled.class
      })
  void a_frame_that_is_lost_delays_moves_and_loses_no_message(Class<? extends ShardMessage> step) {
    Node clients = cluster.start("clients", 0);
    cluster.start("a");
    cluster.start("b");
    List<ProcessName> names = tallies.startAll(clients, 40);
    try (var load = new TallyLoad(clients, names, false)) {
      await().atMost(TIMEOUT).until(() -> load.acknowledged() > 200);
      var lost = new AtomicBoolean();
      cluster.loses = (_, frame) -> contains(frame, step) && !lost.getAndSet(true);

      Node c = cluster.start("c");
      await().atMost(TIMEOUT).until(() -> c.fleet.stats().movedIn() > 0);
      tallies.awaitPlaced(clients, names);

      load.finish();
      assertThat(lost).isTrue();
      assertThat(load.failures()).isEmpty();
      load.byName()
          .forEach(
              (name, numbers) -> assertThat(TallyLoad.numbers(clients, name)).isEqualTo(numbers));
    }
  }

  @Test
  void after_a_split_each_worker_runs_once_with_the_writes_of_both_sides() {
    Node a = cluster.start("a");
    Node b = cluster.start("b");
    Node c = cluster.start("c");
    List<ProcessName> names = tallies.startAll(a, 30);
    names.forEach(name -> add(a, name, 1));

    cluster.cut(c);
    tallies.awaitPlaced(a, names);
    tallies.awaitPlaced(c, names);
    names.forEach(name -> add(a, name, 2));
    names.forEach(name -> add(c, name, 3));
    cluster.heal();

    for (Node node : List.of(a, b, c)) {
      tallies.awaitPlaced(node, names);
    }
    await().atMost(TIMEOUT).until(() -> running() == names.size());
    for (ProcessName name : names) {
      assertThat(Set.of(a, b, c))
          .extracting(n -> n.names.whereis(name))
          .containsOnly(a.names.whereis(name));
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(TallyLoad.numbers(b, name)).contains(2L, 3L).doesNotHaveDuplicates());
    }
  }

  @Test
  void a_call_that_cannot_be_forwarded_fails_before_its_timeout() {
    Node a = cluster.start("a");
    Node b = cluster.start("b");
    ProcessName name = tallies.startAll(a, 1).getFirst();
    Pid worker = a.names.whereis(name).orElseThrow();
    Node source = worker.node().equals(a.id) ? a : b;
    var call = new CompletableFuture<PendingReply<Object>>();
    cluster.delays =
        (_, kind) -> {
          if (kind == Kind.OPEN && !call.isDone()) {
            call.complete(
                ServerRef.<Object>of(source.processes, worker).ask(_ -> new Object(), TIMEOUT));
          }
          return false;
        };

    var _ = source.fleet.drain();

    assertThat(call.join().await(TIMEOUT))
        .isInstanceOfSatisfying(
            CallResult.Failed.class,
            failed -> assertThat(failed.failure()).isInstanceOf(CallFailure.NotSent.class));
  }

  @Test
  void a_worker_stopped_on_one_side_of_a_split_exits_after_the_heal() {
    Node a = cluster.start("a");
    Node b = cluster.start("b");
    ProcessName name = tallies.startAll(a, 1).getFirst();
    Pid worker = a.names.whereis(name).orElseThrow();
    Node home = worker.node().equals(a.id) ? a : b;
    Node other = home == a ? b : a;
    cluster.cut(other);
    tallies.awaitPlaced(other, List.of(name));
    assertThat(other.fleet.stop(name)).isTrue();
    await().atMost(TIMEOUT).until(() -> other.names.whereis(name).isEmpty());
    await().atMost(TIMEOUT).until(() -> other.workers().headers().isEmpty());
    var ended = new CompletableFuture<ExitReason>();
    home.processes.whenExited(worker, ended::complete);

    cluster.heal();

    assertThat(ended)
        .succeedsWithin(TIMEOUT)
        .isEqualTo(new ExitReason.Shutdown("no longer desired"));
  }

  @Test
  void states_that_were_never_stored_are_merged_after_a_split() {
    Node a = cluster.start("a");
    Node b = cluster.start("b");
    cluster.awaitWorking();
    var name = new ProcessName("draft");
    a.fleet.start(name, "draft", "").orElseThrow();
    cluster.nodes().forEach(node -> tallies.awaitPlaced(node, List.of(name)));
    add(a, name, 1);

    cluster.cut(b);
    tallies.awaitPlaced(a, List.of(name));
    tallies.awaitPlaced(b, List.of(name));
    add(a, name, 2);
    add(b, name, 3);
    cluster.heal();

    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> assertThat(TallyLoad.numbers(a, name)).containsExactly(1L, 2L, 3L));
  }

  @ParameterizedTest(name = "its side continues: {0}")
  @ValueSource(booleans = {true, false})
  void a_state_that_was_never_changed_is_not_kept_for_an_operator(boolean continues) {
    var name = new ProcessName("note");
    List<Node> nodes = startTwoNodesWithStoredNote(name);
    Node home = nodes.getFirst();
    Node other = nodes.getLast();
    cluster.cut(continues ? other : home);
    tallies.awaitPlaced(other, List.of(name));
    add(other, name, 1);
    assertThat(TallyLoad.numbers(home, name)).isEmpty();

    cluster.heal();

    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              assertThat(running()).isOne();
              assertThat(TallyLoad.numbers(home, name)).containsExactly(1L);
              assertThat(home.fleet.admin().keptStates().list()).isEmpty();
            });
  }

  @Test
  void a_state_that_is_kept_before_the_link_returns_is_merged() {
    var name = new ProcessName("note");
    List<Node> nodes = startTwoNodesWithStoredNote(name);
    Node home = nodes.getFirst();
    Node other = nodes.getLast();
    cluster.cut(other);
    tallies.awaitPlaced(other, List.of(name));
    add(other, name, 1);

    cluster.heal(() -> await().atMost(TIMEOUT).until(() -> !home.workers().kept(1).isEmpty()));

    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> assertThat(TallyLoad.numbers(home, name)).containsExactly(1L));
  }

  /** The first node of the result runs the worker. */
  private List<Node> startTwoNodesWithStoredNote(ProcessName name) {
    Node a = cluster.start("a");
    Node b = cluster.start("b");
    cluster.awaitWorking();
    Pid worker = a.fleet.start(name, "note", "").orElseThrow();
    cluster.nodes().forEach(node -> tallies.awaitPlaced(node, List.of(name)));
    List<Node> nodes = worker.node().equals(a.id) ? List.of(a, b) : List.of(b, a);
    // The first state is stored in the background. After a cut, it would be a change on one side.
    await().atMost(TIMEOUT).until(() -> nodes.getFirst().workers().exists("note", name));
    return nodes;
  }

  private String describe() {
    return cluster.nodes().stream()
        .map(n -> "%s: %s, %s%n".formatted(n.id, n.fleet.stats(), n.fleet.moves()))
        .collect(Collectors.joining());
  }

  private int running() {
    return cluster.nodes().stream().mapToInt(n -> n.fleet.stats().running()).sum();
  }

  private static void add(Node node, ProcessName name, long number) {
    var _ =
        TallyLoad.server(node, name)
            .<Integer>call(replyTo -> new Tally.Add(number, replyTo), Duration.ofSeconds(10))
            .orElseThrow();
  }
}
