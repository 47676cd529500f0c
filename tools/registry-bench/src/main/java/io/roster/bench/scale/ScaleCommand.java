package io.roster.bench.scale;

import io.roster.bench.BenchOptions;
import io.roster.bench.load.BenchStore;
import io.roster.bench.load.Plan;
import io.roster.bench.load.Rig;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.JsonOption;
import io.roster.node.cli.RosterCommand;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.testkit.internal.SearchPath;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.report.JsonLine;
import io.roster.testkit.report.Numbers;
import io.roster.testkit.report.ReportTable;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code roster bench scale}. */
@Command(
    name = "scale",
    description =
        "Measures the traffic, CPU and heap of a node in clusters of several sizes, and prints"
            + " them beside the formulas. Needs Linux and its program ss.",
    footer = "%nExit codes: 0 success; 1 a measurement failed; 2 invalid arguments.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class ScaleCommand implements RosterCommand {
  private static final int CALLERS = 100;

  /** Many nodes share one machine, so each gets one compiler and short, serial collections. */
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xms512m",
          "-Xmx512m",
          "-Xmn32m",
          "-XX:-AlwaysPreTouch",
          "-XX:-UseG1GC",
          "-XX:+UseSerialGC",
          "-XX:MarkSweepAlwaysCompactCount=1",
          "-XX:TieredStopAtLevel=1");

  @Spec private CommandSpec spec;
  @Mixin private JsonOption json;

  @Option(
      names = "--nodes",
      split = ",",
      paramLabel = "N",
      defaultValue = "3,6,9",
      description = "The sizes of the clusters, from 3 to 32. Default: ${DEFAULT-VALUE}.")
  private List<Integer> sizes;

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "10000",
      description =
          "How many names, running workers and stored ids to add, from 100 to 50,000 of each."
              + " Default: ${DEFAULT-VALUE}.")
  private int count;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "30",
      description = "How long to watch an idle cluster, up to 3,600. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @Option(names = "--rest", description = "Also watch each full cluster for a minute.")
  private boolean hasRest;

  @Option(names = "--postgres", description = "Store the workers in a temporary PostgreSQL.")
  private boolean hasDatabase;

  @Option(
      names = "--large",
      paramLabel = "N",
      arity = "0..1",
      fallbackValue = "20",
      description =
          "Instead, measure the load on a temporary PostgreSQL: with N nodes in this JVM, from 3 to 40, and with the store clients of 40 and 100 nodes. Default for N: 20.")
  private @Nullable Integer largeSize;

  @Override
  public Integer call() throws Exception {
    check();
    var out = spec.commandLine().getOut();
    out.println(largeSize == null ? measureSizes() : measureLarge(largeSize));
    out.flush();
    return OK;
  }

  private String measureSizes() throws Exception {
    var measured = new TreeMap<Integer, Map<Cost, Double>>();
    try (var server = hasDatabase ? LocalPostgres.start() : null) {
      var rig = rig(server == null ? BenchStore.MEMORY : new BenchStore(server.url()));
      Set<Integer> databasePorts = server == null ? Set.of() : Set.of(server.port());
      for (int size : new TreeSet<>(sizes)) {
        measured.put(size, ScaleRun.measure(rig, size, databasePorts, hasRest));
      }
    } catch (IllegalStateException e) {
      throw CommandFailure.failed(String.valueOf(e.getMessage()));
    }
    return json.isOn() ? json(measured) : table(measured).text().strip();
  }

  private String measureLarge(int size) throws Exception {
    BenchOptions.within("--large", size, 3, 40);
    var figures = new ArrayList<DatabaseMeter.Figure>();
    try (var server = LocalPostgres.start()) {
      var meter =
          new DatabaseMeter(
              server,
              Duration.ofSeconds(seconds),
              figure -> {
                figures.add(figure);
                BenchOptions.progress(spec).accept(String.join(" ", figure.cells()));
              });
      StoreClients.measure(meter, 40);
      ManyNodes.measure(meter, size);
      server.set("max_connections", "250");
      server.kill();
      server.restart();
      StoreClients.measure(meter, 100);
    } catch (IllegalStateException | StoreException | TimeoutException e) {
      throw CommandFailure.failed(String.valueOf(e.getMessage()));
    }
    if (json.isOn()) {
      return json("postgres", figures.stream().map(DatabaseMeter.Figure::json).toList());
    }
    var rows = figures.stream().map(DatabaseMeter.Figure::cells).toList();
    return new ReportTable(List.of("cluster", "figure", "measured", "unit"), rows).text().strip();
  }

  private void check() {
    sizes.forEach(size -> BenchOptions.within("--nodes", size, 3, 32));
    BenchOptions.within("--count", count, 100, 50_000);
    BenchOptions.within("--seconds", seconds, 1, 3_600);
    if (!SearchPath.has("ss")) {
      throw CommandFailure.failed("expected the program ss on the path: install iproute2");
    }
    if ((hasDatabase || largeSize != null) && LocalPostgres.missing().isPresent()) {
      throw CommandFailure.failed(LocalPostgres.missing().orElseThrow());
    }
  }

  private Rig rig(BenchStore store) throws IOException {
    var progress = BenchOptions.progress(spec);
    var logs = Files.createTempDirectory("roster-bench");
    progress.accept("logs: " + logs);
    var plan = new Plan(CALLERS, count, count, Duration.ZERO, Duration.ofSeconds(seconds), 1);
    return new Rig(plan, store, JVM_OPTIONS, logs, progress);
  }

  private ReportTable table(Map<Integer, Map<Cost, Double>> measured) {
    var header = new ArrayList<>(List.of("for each node", "unit"));
    var rows = new TreeMap<Cost, List<String>>();
    measured.forEach(
        (size, costs) -> {
          header.addAll(List.of(size + " nodes: formula", "measured"));
          costs.forEach(
              (cost, value) -> {
                var row =
                    rows.computeIfAbsent(
                        cost, _ -> new ArrayList<>(List.of(cost.title, cost.unit)));
                row.add(Numbers.text(cost.predict(size, hasDatabase)));
                row.add(Numbers.text(value));
              });
        });
    return new ReportTable(header, List.copyOf(rows.values()));
  }

  private String json(Map<Integer, Map<Cost, Double>> measured) {
    var rows = new ArrayList<JsonLine>();
    measured.forEach(
        (size, costs) ->
            costs.forEach(
                (cost, value) ->
                    rows.add(
                        new JsonLine()
                            .put("cost", cost.title)
                            .put("unit", cost.unit)
                            .put("nodes", size)
                            .put("formula", cost.predict(size, hasDatabase))
                            .put("measured", value))));
    return json(hasDatabase ? "postgres" : "memory", rows);
  }

  private static String json(String store, List<JsonLine> rows) {
    return new JsonLine().put("suite", "scale").put("store", store).put("rows", rows).toString();
  }
}
