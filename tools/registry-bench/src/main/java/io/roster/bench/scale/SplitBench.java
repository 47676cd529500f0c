package io.roster.bench.scale;

import io.roster.bench.BenchOptions;
import io.roster.bench.Effort;
import io.roster.bench.Group;
import io.roster.bench.Suite;
import io.roster.node.cli.CommandFailure;
import io.roster.node.config.Preset;
import io.roster.testkit.network.NetnsSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options of {@code roster bench split}, as a picocli mixin. */
public final class SplitBench {
  private static final Duration REST = Duration.ofSeconds(10);
  private static final Duration REST_QUICK = Duration.ofMillis(100);

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "The size of the cluster, from 5 to 100. Default: ${DEFAULT-VALUE}.")
  private int nodes = 10;

  @Option(
      names = "--names",
      paramLabel = "N",
      description = "The names in the cluster, from 100 to 100,000. Default: ${DEFAULT-VALUE}.")
  private int names = 50_000;

  @Option(
      names = "--preset",
      paramLabel = "NAME",
      description =
          "The timing of gossip: loopback, lan or wan. With over ten nodes for each processor,"
              + " only wan leaves them enough time to reply. Default: lan.")
  private Preset preset = Preset.LAN;

  /** Runs the benchmark and returns the exit code. */
  public int run(BenchOptions options, CommandSpec spec) throws IOException, InterruptedException {
    BenchOptions.within("--nodes", nodes, 5, 100);
    BenchOptions.within("--names", names, 100, 100_000);
    var missing = NetnsSupport.missing();
    if (missing.isPresent()) {
      throw CommandFailure.failed(missing.get());
    }
    var progress = BenchOptions.progress(spec);
    Path logs = Files.createTempDirectory("roster-bench");
    progress.accept("logs: " + logs);
    Duration rest = options.effort() == Effort.QUICK ? REST_QUICK : REST;
    var groups = new ArrayList<Group>();
    for (boolean hasVoters : new boolean[] {true, false}) {
      String title = hasVoters ? "voters" : "plain";
      var layout = new SplitLayout(nodes, names, hasVoters, preset);
      groups.add(new SplitRun(layout, logs.resolve(title), rest, progress).group(title));
    }
    return options.run(new Suite("split", groups), spec);
  }
}
