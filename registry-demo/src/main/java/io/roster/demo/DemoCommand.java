package io.roster.demo;

import io.roster.demo.input.ChatInput;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.Table;
import io.roster.testkit.command.DrillLogs;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code roster demo}: chat rooms that survive the loss of their node. */
@Command(
    name = "demo",
    description =
        "Replays a chat into rooms on three nodes, while a fourth node joins and another is killed."
            + " Exits with 0 if no post was lost, duplicated or reordered.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class DemoCommand implements RosterCommand {

  private static final int HEAP_MIN = 64;

  @Spec private CommandSpec spec;

  @Option(
      names = "--input",
      paramLabel = "FILE",
      description = "Lines of room<TAB>user<TAB>text. Default: a sample of about 300 posts.")
  private @Nullable Path input;

  @Option(names = "--json", description = "Print the result as one line of JSON.")
  private boolean json;

  @Option(
      names = "--heap",
      paramLabel = "MB",
      defaultValue = "256",
      description = "Maximum heap size of each node. Default: ${DEFAULT-VALUE}.")
  private int heapMegabytes;

  @Option(
      names = "--logs",
      paramLabel = "FOLDER",
      description = "Keep the nodes' logs here. Default: a temporary folder, kept on failure.")
  private @Nullable Path logs;

  @Override
  public Integer call() throws InterruptedException, IOException {
    if (heapMegabytes < HEAP_MIN) {
      throw CommandFailure.usage(
          "expected --heap of at least %d, got: %d".formatted(HEAP_MIN, heapMegabytes));
    }
    var chat = input == null ? ChatInput.sample() : ChatInput.read(input);
    var folder = DrillLogs.open(logs);
    var outcome = run(chat, folder.path());
    print(outcome);
    folder.close(outcome.result().isOk(), spec);
    return outcome.result().isOk() ? OK : FAILED;
  }

  private Demo.Outcome run(ChatInput chat, Path folder) throws InterruptedException {
    var out = json ? spec.commandLine().getErr() : spec.commandLine().getOut();
    var progress = json ? new Progress(out, false) : Progress.to(out);
    try (var cluster = new DemoCluster(folder, heapMegabytes)) {
      return new Demo(chat, cluster, progress).run();
    } catch (IllegalStateException e) {
      throw CommandFailure.failed("demo: %s%nlogs: %s".formatted(e.getMessage(), folder));
    }
  }

  private void print(Demo.Outcome outcome) {
    var out = spec.commandLine().getOut();
    if (json) {
      out.println(outcome.result().toJson());
    } else {
      printTables(out, outcome);
    }
    out.flush();
    var err = spec.commandLine().getErr();
    outcome.replay().changeFailure().ifPresent(why -> err.println("roster: demo: " + why));
    outcome.replay().abandoned().entrySet().stream()
        .limit(10)
        .forEach(room -> err.println("room " + room.getKey() + ": " + room.getValue()));
    err.flush();
  }

  private static void printTables(PrintWriter out, Demo.Outcome outcome) {
    var result = outcome.result();
    var timing = outcome.replay().timing();
    out.println();
    var rooms = new Table("node", "rooms");
    outcome.findings().roomsByNode().forEach(rooms::row);
    rooms.print(out);
    out.println();
    var numbers = new Table("metric", "value");
    numbers.row("nodes started", result.nodes().started());
    numbers.row("nodes at the end", result.nodes().atEnd());
    numbers.row("rooms", result.posts().rooms());
    numbers.row("moves of rooms", result.moves());
    numbers.row("posts", result.posts().inInput());
    numbers.row("acknowledged", result.posts().acknowledged());
    numbers.row("attempts repeated", timing.retries());
    numbers.row("lost", result.comparison().lost());
    numbers.row("duplicated", result.comparison().duplicated());
    numbers.row("out of order", result.comparison().outOfOrder());
    numbers.row(
        "posts per second",
        String.format(
            Locale.ROOT, "%.0f", result.posts().acknowledged() * 1e9 / timing.total().toNanos()));
    numbers.row("p50 of a post", millis(timing.p50()));
    numbers.row("p99 of a post", millis(timing.p99()));
    numbers.row("longest post", millis(timing.max()));
    numbers.print(out);
    out.println();
    out.println(
        result.isOk()
            ? "Node b was killed in the middle of the traffic, and every post is in its room, once and"
                + " in order."
            : "Verification failed: see the table above.");
  }

  private static String millis(Duration duration) {
    return String.format(Locale.ROOT, "%.1f ms", duration.toNanos() / 1e6);
  }
}
