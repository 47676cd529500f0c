package io.roster.testkit.command;

import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.internal.LeaseStage;
import io.roster.testkit.network.NetnsSupport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options, log folder, output and exit code that all drill commands share. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class DrillRunner {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(names = "--json", description = "Print only the last line, which is JSON.")
  private boolean json;

  @Option(
      names = "--logs",
      paramLabel = "FOLDER",
      description = "Keep the nodes' logs here. Default: a temporary folder, kept on failure.")
  private @Nullable Path logs;

  private final long startNanos = System.nanoTime();

  record Result(boolean isPass, String json) {
    /** Prints the summary. */
    static Result of(LeaseStage.Verdict verdict, PrintWriter out) {
      out.println(verdict.summary());
      return new Result(verdict.isPass(), verdict.toJson());
    }
  }

  @FunctionalInterface
  interface Drill {
    /** With {@code --json}, {@code out} discards its input. */
    Result run(Path logs, PrintWriter out) throws IOException, InterruptedException;
  }

  boolean isJson() {
    return json;
  }

  void requireNamespaces() {
    var problem = NetnsSupport.missing();
    if (problem.isPresent()) {
      throw CommandFailure.failed("drill " + spec.name() + ": " + problem.get());
    }
  }

  void progress(String line) {
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    spec.commandLine().getErr().format(Locale.ROOT, "%7.1f s  %s%n", seconds, line).flush();
  }

  int run(Drill drill) throws IOException, InterruptedException {
    var folder = DrillLogs.open(logs);
    var out = spec.commandLine().getOut();
    Result result;
    try {
      result = drill.run(folder.path(), json ? new PrintWriter(Writer.nullWriter()) : out);
    } catch (IllegalStateException e) {
      throw CommandFailure.failed(
          "drill %s: %s%nlogs: %s".formatted(spec.name(), e.getMessage(), folder.path()));
    }
    folder.close(result.isPass(), spec);
    out.println(result.json());
    out.flush();
    return result.isPass() ? RosterCommand.OK : RosterCommand.FAILED;
  }
}
