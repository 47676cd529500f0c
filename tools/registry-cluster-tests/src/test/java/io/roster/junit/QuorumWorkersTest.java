package io.roster.junit;

import static io.roster.junit.Baskets.add;
import static io.roster.junit.Baskets.items;
import static io.roster.junit.Baskets.owner;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.roster.core.identity.Pid;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.node.RosterNode;
import io.roster.node.quorum.internal.Tenure;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Workers in a cluster with a quorum. */
@RosterCluster(quorum = true)
class QuorumWorkersTest {

  static final WorkerType<Basket.State, Basket.Message, String> TYPE = Basket.TYPE;

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final List<String> IDS = IntStream.range(0, 20).mapToObj(i -> "" + i).toList();

  /** Adds an item to each basket, and returns one that runs on c. */
  private static String fill(TestCluster cluster, String item) {
    IDS.forEach(id -> add(cluster.worker(TYPE, id), item));
    return IDS.stream().filter(id -> cluster.nodeOf(TYPE, id).equals("c")).findFirst().orElse("");
  }

  private static CompletableFuture<ExitReason> exitOf(RosterNode node, String id) {
    Pid pid = owner(node, TYPE.nameOf(id).value()).orElseThrow();
    var exit = new CompletableFuture<ExitReason>();
    assertThat(node.system().onExit(pid, (_, reason) -> exit.complete(reason))).isTrue();
    return exit;
  }

  private static void assertRefuses(RosterNode node, String id) {
    assertThat(node.worker(TYPE, id).<Integer>call(it -> new Basket.Add("refused", it), TIMEOUT))
        .isEqualTo(
            CallResult.failed(
                new CallFailure.NotSent(
                    "node %s is cut off from the nodes that run the workers: it has no quorum"
                        .formatted(node.id().name()))));
  }

  @Test
  void the_minority_stops_its_workers_and_the_majority_continues_them(TestCluster cluster) {
    String id = fill(cluster, "before");
    RosterNode c = cluster.node("c");
    var exit = exitOf(c, id);

    cluster.split("c");

    assertThat(exit.getNow(null)).isInstanceOf(ExitReason.QuorumLost.class);
    assertRefuses(c, id);
    assertThatIllegalStateException()
        .isThrownBy(() -> c.fleet().stop(TYPE.nameOf(id)))
        .withMessageContaining("no quorum");
    var _ = fill(cluster, "during");

    cluster.heal();

    assertThat(IDS)
        .map(it -> items(c.worker(TYPE, it)))
        .allSatisfy(items -> assertThat(items).containsOnly("before", "during"));
    assertThat(cluster.nodeOf(TYPE, id)).isEqualTo("c");
  }

  @Test
  void clients_list_the_name_of_a_worker_and_cannot_take_it(TestCluster cluster) {
    String name = TYPE.nameOf(fill(cluster, "before")).value();
    cluster.settle();
    var client = cluster.client("a");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> client.lease(TIMEOUT).register(name, Map.of()))
        .withMessageContaining("reserved for a worker");
    assertThat(client.names(name).getFirst().owner())
        .isEqualTo(owner(cluster.node("c"), name).orElseThrow());
  }

  @Test
  void workers_return_with_the_quorum_and_their_last_states(TestCluster cluster) {
    String id = fill(cluster, "before");

    cluster.kill("a");
    cluster.kill("b");
    assertRefuses(cluster.node("c"), id);
    var _ = cluster.addNode("a");

    assertThat(IDS)
        .map(it -> items(cluster.worker(TYPE, it)))
        .allSatisfy(items -> assertThat(items).containsOnly("before"));
  }

  @Test
  void a_call_is_accepted_from_the_moment_that_the_quorum_returns(TestCluster cluster) {
    String id = fill(cluster, "before");
    cluster.kill("a");
    cluster.kill("b");
    RosterNode c = cluster.node("c");
    var calls = new CopyOnWriteArrayList<CompletableFuture<CallResult<Integer>>>();
    // Runs on the thread that renews the lease, so the workers' thread has not seen it yet.
    var _ =
        Tenure.of(c.system())
            .onChange(
                () -> {
                  if (c.quorum().isHeld() && calls.isEmpty()) {
                    calls.add(
                        c.worker(TYPE, id).callAsync(it -> new Basket.Add("first", it), TIMEOUT));
                  }
                });

    var _ = cluster.addNode("a");
    cluster.advance(TIMEOUT);

    assertThat(calls.getFirst().join().orElseThrow()).isEqualTo(2);
  }

  @Test
  void a_side_with_stale_states_waits_for_those_of_the_voter_that_returns(TestCluster cluster) {
    String id = fill(cluster, "before");
    cluster.split("a");
    var _ = fill(cluster, "during");
    cluster.kill("b");
    assertRefuses(cluster.node("c"), id);

    cluster.heal();

    assertThat(items(cluster.node("a").worker(TYPE, id))).containsOnly("before", "during");
  }

  @Test
  @RosterCluster(quorum = true, store = RosterCluster.DATABASE)
  void workers_on_a_database_need_no_quorum(TestCluster cluster) {
    String id = fill(cluster, "before");

    cluster.kill("a");
    cluster.kill("b");

    assertThat(cluster.node().quorum().isHeld()).isFalse();
    assertThat(add(cluster.worker(TYPE, id), "after")).isEqualTo(2);
  }
}
