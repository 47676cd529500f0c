package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@RosterCluster(modules = Basket.class)
class InterruptedStopTest {

  @Test
  void a_node_leaves_on_an_interrupted_thread(TestCluster cluster) {
    IntStream.range(0, 20)
        .forEach(
            i ->
                cluster
                    .worker(Basket.TYPE, "b" + i)
                    .<Integer>call(reply -> new Basket.Add("x", reply)));
    var node = cluster.node("b");

    Thread.currentThread().interrupt();
    var report = node.leave();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(report.workersMoved()).isPositive();
    assertThat(report.workersStopped()).isZero();
  }

  @Test
  void a_node_is_killed_and_a_cluster_closes_on_an_interrupted_thread(TestCluster cluster) {
    var system = cluster.node("a").system();

    Thread.currentThread().interrupt();
    cluster.kill("b");
    cluster.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(system.processes()).isEmpty();
  }
}
