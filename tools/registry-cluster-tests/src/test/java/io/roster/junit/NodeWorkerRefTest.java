package io.roster.junit;

import static io.roster.junit.Journal.DECLARED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.node.RosterNode;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerRef;
import io.roster.worker.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@SuppressWarnings("NullAway.Init") // start sets the cluster
class NodeWorkerRefTest extends WorkerRefContract {
  private TestCluster cluster;

  @Override
  void start(RosterModule... modules) {
    cluster = TestCluster.start(3, modules);
  }

  @Override
  RosterNode node() {
    return cluster.node("a");
  }

  @Override
  Workers caller() {
    return cluster.node("b");
  }

  @Override
  void closeCaller() {
    cluster.kill("b");
  }

  @Override
  void stop() {
    cluster.close();
  }

  @Override
  void passivate(WorkerRef<Journal.Message> worker) {
    cluster.advance(Duration.ofSeconds(1));
  }

  /** Declares workers until one runs on that node. */
  private WorkerRef<Journal.Message> declareOn(String node) {
    return IntStream.range(0, 100)
        .mapToObj(i -> declare("journal-" + i))
        .filter(journal -> cluster.nodeOf(DECLARED, journal.name()).equals(node))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void calls_wait_during_a_failover() {
    var journal = declareOn("c");
    add(journal, 0).join().orElseThrow();
    var failover = CompletableFuture.runAsync(() -> cluster.kill("c"), Thread::startVirtualThread);

    while (!failover.isDone()) {
      // Only a call that was sent before the crash may fail.
      if (journal.call(Journal.Read::new, TIMEOUT) instanceof CallResult.Failed<?>(var failure)) {
        assertThat(failure)
            .isInstanceOfAny(CallFailure.ConnectionLost.class, CallFailure.ServerDown.class);
      }
    }

    assertThat(read(cluster.worker(DECLARED, journal.name()))).containsExactly(0);
  }

  @Test
  void calls_keep_their_order_while_the_worker_moves() {
    var journal = declareOn("c");
    var leave = CompletableFuture.runAsync(() -> cluster.leave("c"), Thread::startVirtualThread);
    var results = new ArrayList<CompletableFuture<CallResult<Integer>>>();

    while (!leave.isDone() && results.size() < 3_000) {
      results.add(add(journal, results.size()));
      if (results.size() > 5) {
        results.get(results.size() - 5).join().orElseThrow();
      }
    }

    leave.join();
    assertThat(read(journal)).isEqualTo(upTo(results.size()));
  }

  @Test
  void a_call_without_a_reply_does_not_block_messages_to_the_next_process() {
    var journal = declareOn("c");
    var _ = journal.callAsync(Journal.Ignore::new, Duration.ofHours(1));

    cluster.leave("c");

    assertThat(read(journal)).isEmpty();
  }

  @Test
  void a_stop_on_this_node_applies_to_the_next_call() {
    var journal = declare("journal");
    var _ = read(journal);

    cluster.node("b").fleet().stop("journal");

    assertThat(failure(add(journal, 1).join())).isInstanceOf(CallFailure.NoSuchName.class);
  }

  @Test
  void a_node_refuses_calls_beyond_its_limit_until_some_have_ended() {
    var starting = startingWorker();
    var pending = IntStream.range(0, 65_536).mapToObj(i -> add(starting, i)).toList();

    assertThat(failure(add(starting, 0).join())).isInstanceOf(CallFailure.Overloaded.class);

    pending.forEach(call -> call.cancel(false));
    assertThat(add(declare("journal"), 1).join().orElseThrow()).isEqualTo(1);
  }

  @Test
  void a_type_that_the_node_lacks_is_refused() {
    assertThatThrownBy(() -> cluster.worker(Journal.declared("unknown"), "journal"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("worker type unknown");
  }
}
