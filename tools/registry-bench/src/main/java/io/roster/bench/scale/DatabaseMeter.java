package io.roster.bench.scale;

import io.roster.node.config.NodeOptions;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.report.JsonLine;
import io.roster.testkit.report.Numbers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Measures what the nodes of a cluster cost a PostgreSQL. */
record DatabaseMeter(LocalPostgres server, Duration watch, Consumer<Figure> figures) {

  /** As advised for a large cluster. */
  static final int SHARDS = 4_096;

  /** Lets the shards move, and the pools shrink. */
  private static final Duration SETTLING = Duration.ofSeconds(6);

  record Figure(String cluster, String title, double value, String unit) {
    List<String> cells() {
      return List.of(cluster, title, Numbers.text(value), unit);
    }

    JsonLine json() {
      return new JsonLine()
          .put("cluster", cluster)
          .put("cost", title)
          .put("unit", unit)
          .put("measured", value);
    }
  }

  NodeOptions options(String cluster, int index) {
    return NodeOptions.loopback("shop-node-" + index)
        .withCluster(cluster.replace(' ', '-'))
        .withStore(server.url())
        .withStoreShards(SHARDS);
  }

  void report(String cluster, String title, double value, String unit) {
    figures.accept(new Figure(cluster, title, value, unit));
  }

  /** {@code onSettled} runs when the measurement begins. */
  void watchIdle(String cluster, int nodes, Runnable onSettled)
      throws IOException, InterruptedException {
    Thread.sleep(SETTLING);
    onSettled.run();
    long cpuMillis = cpuMillis();
    String before = TcpFlow.listSockets();
    long start = System.nanoTime();
    Thread.sleep(watch);
    String after = TcpFlow.listSockets();
    double seconds = (System.nanoTime() - start) / 1e9;
    Set<Integer> ports = Set.of(server.port());
    report(cluster, "idle: CPU of the database", (cpuMillis() - cpuMillis) / seconds, "ms/s");
    report(cluster, "idle: connections", TcpFlow.of(after, ports).sockets() / 2.0, "");
    report(
        cluster,
        "idle: traffic of a node",
        TcpFlow.bytesBetween(before, after, ports) / seconds / nodes,
        "B/s");
  }

  private long cpuMillis() {
    return server
        .process()
        .orElseThrow()
        .descendants()
        .flatMap(it -> it.info().totalCpuDuration().stream())
        .mapToLong(Duration::toMillis)
        .sum();
  }
}
