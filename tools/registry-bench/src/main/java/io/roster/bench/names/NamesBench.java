package io.roster.bench.names;

import io.roster.bench.BenchOptions;
import io.roster.bench.Effort;
import io.roster.bench.discovery.StartRun;
import io.roster.node.cli.CommandFailure;
import io.roster.testkit.network.NetnsSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options of {@code roster bench names}, as a picocli mixin. */
public final class NamesBench {

  private static final int NAMES = 1_000_000;
  private static final int NAMES_QUICK = 10_000;
  private static final int NAMES_MIN = 1_000;
  private static final int NAMES_MAX = 10_000_000;
  private static final int WARM_UP_SECONDS = 150;
  private static final int WARM_UP_SECONDS_MAX = 3_600;
  private static final Duration ROUND = Duration.ofSeconds(2);
  private static final Duration ROUND_QUICK = Duration.ofMillis(50);

  enum Peers {
    ALL,
    ZOOKEEPER,
    NONE
  }

  @Option(
      names = "--peers",
      paramLabel = "WHICH",
      description = "The peers that run: all, zookeeper or none. Default: all.")
  private Peers peers = Peers.ALL;

  @Option(
      names = "--names",
      paramLabel = "N",
      description =
          "The names in the full cluster. The heal has a tenth as many conflicts. Default: "
              + NAMES
              + ".")
  private @Nullable Integer names;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description =
          "The longest warm-up of each cluster; etcd's watches and HTTP calls get a third. Default: "
              + WARM_UP_SECONDS
              + ".")
  private @Nullable Integer warmUp;

  @Option(
      names = "--jvm-option",
      paramLabel = "FLAG",
      description =
          "An option for each node's JVM, also those of the peers. {node} in it becomes the"
              + " node's name. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>();

  @Option(
      names = "--logs",
      paramLabel = "FOLDER",
      description = "The folder for the nodes' logs. Default: a temporary one.")
  private @Nullable Path logs;

  @Option(
      names = "--archive",
      paramLabel = "FOLDER",
      description =
          "An unpacked archive for the group start, after its 'roster --train'. Default: this"
              + " checkout, whose nodes have workers and therefore run Hazelcast.")
  private @Nullable Path archive;

  /** Runs the benchmark and returns the exit code. */
  public int run(BenchOptions options, CommandSpec spec) throws IOException, InterruptedException {
    if (archive != null && !Files.isReadable(archive.resolve(StartRun.CACHE))) {
      throw CommandFailure.usage(
          "expected an archive in which 'roster --train' has run, got: " + archive);
    }
    Consumer<String> progress = BenchOptions.progress(spec);
    var plan = plan(options.effort() == Effort.QUICK, progress);
    progress.accept("logs: " + plan.logs());
    var noNamespaces = NetnsSupport.missing();
    noNamespaces.ifPresent(reason -> progress.accept("the heal is left out: " + reason));
    try (var workloads = new NamesWorkloads(plan, peers, Optional.ofNullable(archive))) {
      return options.run(workloads.suite(noNamespaces.isEmpty()), spec);
    }
  }

  private NamesPlan plan(boolean isQuick, Consumer<String> progress) throws IOException {
    int count = Objects.requireNonNullElse(names, isQuick ? NAMES_QUICK : NAMES);
    int seconds = Objects.requireNonNullElse(warmUp, isQuick ? 0 : WARM_UP_SECONDS);
    BenchOptions.within("--names", count, NAMES_MIN, NAMES_MAX);
    BenchOptions.within("--warm-up", seconds, 0, WARM_UP_SECONDS_MAX);
    var flags = new ArrayList<String>(isQuick ? List.of("-XX:-AlwaysPreTouch") : List.of());
    flags.addAll(jvmOptions);
    Path folder = logs == null ? Files.createTempDirectory("roster-bench") : logs.toAbsolutePath();
    return new NamesPlan(
        count,
        Duration.ofSeconds(seconds),
        isQuick ? ROUND_QUICK : ROUND,
        flags,
        folder,
        progress,
        Optional.empty());
  }
}
