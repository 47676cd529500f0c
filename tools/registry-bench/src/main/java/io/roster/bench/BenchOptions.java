package io.roster.bench;

import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options of all suites, as a picocli mixin. */
public final class BenchOptions {

  @Option(
      names = "--only",
      paramLabel = "WORD",
      description =
          "Run only the group WORD and workloads whose title contains WORD. Repeatable, and groups"
              + " can be separated by commas. GROUP/WORD looks only in that group.")
  private List<String> only = new ArrayList<>();

  @Option(
      names = "--versus",
      paramLabel = "WORD",
      description = "Compare only with the peers whose title contains WORD. Repeatable.")
  private List<String> versus = new ArrayList<>();

  @Option(names = "--quick", description = "Run a short smoke test. The results are meaningless.")
  private boolean quick;

  @Option(names = "--check", description = "Fail if a goal is missed.")
  private boolean check;

  @Option(names = "--json", description = "Print one line of JSON after the table.")
  private boolean json;

  /** Returns {@code value}, or fails with a usage error. */
  public static int within(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw CommandFailure.usage(
          "expected %s from %d to %d, got: %d".formatted(option, min, max, value));
    }
    return value;
  }

  /** Runs the selected workloads, prints the results and returns the exit code. */
  public int run(Suite suite, CommandSpec spec) throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    var result = Session.run(suite.only(only).versus(versus), effort(), progress(spec));
    ResultPrinter.print(result, out, json);
    result.failures().forEach(failure -> err.println("roster: " + failure));
    err.flush();
    boolean missed = result.rows().stream().anyMatch(row -> Boolean.FALSE.equals(row.met()));
    return result.failures().isEmpty() && !(check && missed)
        ? RosterCommand.OK
        : RosterCommand.FAILED;
  }

  public Effort effort() {
    return quick ? Effort.QUICK : Effort.FULL;
  }

  /** Prints lines of progress. */
  public static Consumer<String> progress(CommandSpec spec) {
    PrintWriter err = spec.commandLine().getErr();
    return line -> {
      err.println("bench: " + line);
      err.flush();
    };
  }
}
