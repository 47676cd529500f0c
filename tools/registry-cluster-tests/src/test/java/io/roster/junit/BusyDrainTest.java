package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.roster.core.server.CallResult;
import io.roster.junit.Scripted.Gate;
import io.roster.junit.Scripted.Script;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.internal.store.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A drain of workers whose handlers run for long. */
class BusyDrainTest {

  private final Scripted words = new Scripted();
  private final TestCluster cluster =
      TestCluster.start(
          List.of(
              NodeOptions.loopback("a").withDrainTimeout(Duration.ofHours(1)),
              NodeOptions.loopback("b")),
          words.perId);
  private final Fleet draining = cluster.node("a").fleet();
  private final List<CompletableFuture<CallResult<List<String>>>> calls = new ArrayList<>();

  /** Reports each long handler with its stack. */
  private final Logger reports =
      (Logger) LoggerFactory.getLogger("io.roster.node.fleet.internal.host.process.UserCodeRuns");

  @BeforeEach
  void silenceReports() {
    reports.setLevel(Level.OFF);
  }

  @AfterEach
  void close() {
    cluster.close();
    reports.setLevel(null);
  }

  @Test
  void a_drain_waits_for_the_running_handlers_and_fails_no_call() throws Exception {
    var running = new ArrayList<Gate>();
    var next = new Gate();
    for (String id : idsOnA().limit(300).toList()) {
      running.add(occupy(id, _ -> {}));
      call(id, _ -> next.pass());
    }
    var drain = draining.drain();
    skipMinutes();
    assertThat(drain).isNotDone();

    running.subList(0, 150).forEach(Gate::open);
    cluster.skip(Duration.ofSeconds(10));
    running.forEach(Gate::open);

    assertThat(drain).succeedsWithin(TIMEOUT).isEqualTo(new DrainReport(300, 0));
    next.open();
    assertAllReplied();
  }

  @Test
  void the_neighbours_of_a_slow_worker_keep_replying() throws Exception {
    List<String> ids = neighbours();
    Gate slow = occupy(ids.getFirst(), _ -> {});
    var drain = draining.drain();
    skipMinutes();

    words.write(cluster.worker(words.perId, ids.getLast()), "meanwhile");

    slow.open();
    assertThat(drain).succeedsWithin(TIMEOUT).isEqualTo(new DrainReport(2, 0));
    assertAllReplied();
  }

  @Test
  void a_handler_can_call_a_worker_that_waits_for_the_move() throws Exception {
    List<String> ids = neighbours();
    Gate callee = occupy(ids.getFirst(), _ -> {});
    Gate caller =
        occupy(
            ids.getLast(), turn -> words.read(turn.worker().worker(words.perId, ids.getFirst())));
    var drain = draining.drain();
    skipMinutes();

    callee.open();
    caller.open();

    assertThat(drain).succeedsWithin(TIMEOUT).isEqualTo(new DrainReport(2, 0));
    assertAllReplied();
  }

  @Test
  void an_undrain_lets_a_waiting_worker_continue() throws Exception {
    List<String> ids = neighbours();
    Gate first = occupy(ids.getFirst(), _ -> {});
    Gate second = occupy(ids.getLast(), _ -> {});
    var _ = draining.drain();
    skipMinutes();
    first.open();

    assertThat(draining.undrain()).isTrue();

    words.write(cluster.worker(words.perId, ids.getFirst()), "again");
    second.open();
    assertAllReplied();
  }

  /** Beyond the shortest limit of a drain, and far from the next turn that all workers get. */
  private void skipMinutes() {
    cluster.skip(Duration.ofMinutes(2));
  }

  private Stream<String> idsOnA() {
    return Stream.iterate(0, i -> i + 1)
        .map(String::valueOf)
        .filter(id -> draining.placeOf(words.perId.nameOf(id)).orElseThrow().value().equals("a"));
  }

  /** Two ids of one shard. */
  private List<String> neighbours() {
    Function<String, ShardId> shardOf = id -> ShardId.of("words", words.perId.nameOf(id), 256);
    ShardId shard = idsOnA().map(shardOf).findFirst().orElseThrow();
    return idsOnA().filter(id -> shardOf.apply(id).equals(shard)).limit(2).toList();
  }

  private Gate occupy(String id, Script afterwards) throws InterruptedException {
    var gate = new Gate();
    call(
        id,
        turn -> {
          gate.pass();
          afterwards.run(turn);
        });
    gate.awaitEntered();
    return gate;
  }

  private void call(String id, Script script) {
    Script replying =
        turn -> {
          script.run(turn);
          Scripted.replyWords(turn);
        };
    calls.add(
        cluster
            .node("b")
            .worker(words.perId, id)
            .callAsync(reply -> words.ask(reply, replying), Duration.ofMinutes(10)));
  }

  private void assertAllReplied() {
    assertThat(calls)
        .allSatisfy(
            call ->
                assertThat(call).succeedsWithin(TIMEOUT).isInstanceOf(CallResult.Replied.class));
  }
}
