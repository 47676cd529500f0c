package io.roster.bench.growth;

import io.roster.bench.BenchOptions;
import io.roster.bench.growth.GrowthRun.Mode;
import io.roster.bench.load.LoadNode;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.JsonOption;
import io.roster.node.cli.RosterCommand;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.report.JsonLine;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code roster bench growth}. */
@Command(
    name = "growth",
    description =
        "Runs each feature through each interface on three nodes, at a usual size and at ten times"
            + " that size. Prints the CPU time, the allocated memory and their growth, worst first.",
    footer =
        "%nExit codes: 0 success; 1 a row failed, or --check found a growth above "
            + GrowthResult.GROWTH_MAX
            + "; 2 invalid arguments.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class GrowthCommand implements RosterCommand {
  @Spec private CommandSpec spec;
  @Mixin private JsonOption json;

  @Option(
      names = "--only",
      paramLabel = "WORD",
      description = "Run only the rows whose title contains WORD. Repeatable.")
  private List<String> only = new ArrayList<>();

  @Option(names = "--list", description = "Print the titles of the rows, and run none.")
  private boolean lists;

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description = "Run only without voters (plain), or only with them (voters).")
  private @Nullable Mode mode;

  @Option(
      names = "--size",
      paramLabel = "PERCENT",
      defaultValue = "100",
      description =
          "Scale the sizes of all rows, from 1 to 1,000 percent. Default: ${DEFAULT-VALUE}.")
  private int percent;

  @Option(
      names = "--seed",
      paramLabel = "N",
      defaultValue = "1",
      description = "The seed of the inputs. Default: ${DEFAULT-VALUE}.")
  private long seed;

  @Option(
      names = "--millis",
      paramLabel = "N",
      defaultValue = "150",
      description =
          "How long to repeat a row for its warm-up and at each size. With 0, it runs once at each size. Default: ${DEFAULT-VALUE}.")
  private int millis;

  @Option(
      names = "--limit",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "Fail a row that takes longer at one size, up to 300. Default: ${DEFAULT-VALUE}.")
  private int limitSeconds;

  @Option(
      names = "--jvm-option",
      paramLabel = "OPTION",
      description = "An option for the JVM of the nodes, such as a profiler. Repeatable.")
  private List<String> jvmOptions = new ArrayList<>();

  @Option(
      names = "--check",
      description = "Fail if a growth is above " + GrowthResult.GROWTH_MAX + ".")
  private boolean check;

  @Override
  public Integer call() throws Exception {
    var settings =
        new GrowthRun.Settings(
            BenchOptions.within("--size", percent, 1, 1_000),
            seed,
            BenchOptions.within("--millis", millis, 0, 60_000),
            BenchOptions.within("--limit", limitSeconds, 1, 300),
            jvmOptions);
    List<String> titles = titles();
    PrintWriter out = spec.commandLine().getOut();
    if (lists) {
      out.println(json.isOn() ? new JsonLine().put("rows", titles) : String.join("\n", titles));
      return OK;
    }
    List<Mode> modes = mode == null ? List.of(Mode.values()) : List.of(mode);
    Consumer<String> progress = BenchOptions.progress(spec);
    try (var jvms =
        JvmCluster.open(Files.createTempDirectory("roster-bench"), LoadNode::isReadyLine)) {
      progress.accept("rows: %s; logs: %s".formatted(titles.size() * modes.size(), jvms.folder()));
      var run = new GrowthRun(jvms, settings, progress);
      for (Mode next : modes) {
        run.measure(next, titles::contains);
      }
      print(run, out);
      boolean isMet = run.results.stream().allMatch(GrowthResult::isMet);
      return run.failures.isEmpty() && (isMet || !check) ? OK : FAILED;
    }
  }

  private List<String> titles() {
    List<String> all =
        GrowthTable.SECTIONS.stream()
            .flatMap(section -> section.rows().stream().map(GrowthTable.Row::title))
            .toList();
    for (String word : only) {
      if (all.stream().noneMatch(title -> title.contains(word))) {
        throw CommandFailure.usage("expected a part of a title that --list prints, got: " + word);
      }
    }
    return all.stream()
        .filter(title -> only.isEmpty() || only.stream().anyMatch(title::contains))
        .toList();
  }

  private void print(GrowthRun run, PrintWriter out) {
    List<GrowthResult> worstFirst =
        run.results.stream()
            .sorted(Comparator.comparingDouble(GrowthResult::growth).reversed())
            .toList();
    if (json.isOn()) {
      out.println(
          new JsonLine()
              .put("suite", "growth")
              .put("seed", seed)
              .put("rows", worstFirst.stream().map(GrowthResult::json).toList())
              .put("failures", run.failures));
    } else {
      GrowthResult.table(worstFirst).print(out);
    }
    run.failures.forEach(failure -> spec.commandLine().getErr().println("roster: " + failure));
  }
}
