package io.roster.demo;

import io.roster.demo.cluster.DemoCluster;
import io.roster.demo.input.ChatInput;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.testkit.command.DrillLogs;
import io.roster.testkit.network.NetnsNetwork;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code roster demo}: a named process and chat rooms through a killed node, a network split, and
 * all nodes killed.
 */
@Command(
    name = "demo",
    description =
        "Follows a named process and a chat under load while a node is killed, the network splits, and all nodes are killed."
            + " Exits with 0 if the name has one owner again, and no post was lost, duplicated or reordered.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class DemoCommand implements RosterCommand {

  private static final int HEAP_MIN = 64;

  @Spec private CommandSpec spec;

  @Option(
      names = "--input",
      paramLabel = "FILE",
      description =
          "Lines of room<TAB>user<TAB>text, or a .csv file. Default: a sample of about 300 posts.")
  private @Nullable Path input;

  @Option(
      names = "--separator",
      paramLabel = "CHAR",
      description = "Read the input as CSV with this separator: one character, or 'tab'.")
  private @Nullable String separator;

  @Option(names = "--json", description = "Print the result as one line of JSON.")
  private boolean json;

  @Option(names = "--keep", description = "Keep the cluster and its page running at the end.")
  private boolean keep;

  @Option(names = "--no-split", description = "Skip the split, and run on loopback.")
  private boolean noSplit;

  @Option(
      names = "--no-namespaces",
      description = "Split on loopback, even if network namespaces are available.")
  private boolean noNamespaces;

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
    var chat =
        input == null
            ? ChatInput.sample()
            : ChatInput.read(
                input, Optional.ofNullable(separator).map(DemoCommand::character), this::note);
    var folder = DrillLogs.open(logs);
    boolean isOk = false;
    try {
      isOk = run(chat, folder.path());
    } catch (IllegalStateException e) {
      throw CommandFailure.failed("demo: " + e.getMessage());
    } finally {
      folder.close(isOk, spec);
    }
    return isOk ? OK : FAILED;
  }

  private static char character(String separator) {
    if (separator.length() != 1 && !separator.equals("tab")) {
      throw CommandFailure.usage(
          "expected one character or tab for --separator, got: " + separator);
    }
    return separator.equals("tab") ? '\t' : separator.charAt(0);
  }

  private void note(String text) {
    spec.commandLine().getErr().format("roster: %s%n", text).flush();
  }

  private boolean run(ChatInput chat, Path folder) throws InterruptedException, IOException {
    var out = spec.commandLine().getOut();
    var steps = json ? spec.commandLine().getErr() : out;
    steps.printf(
        "A chat on four nodes without voters. Each node is a JVM on this machine.%n"
            + "One process in the cluster owns the name \"moderator\", and clients call it by that name.%n"
            + "Each room is a worker: a named process whose state is stored, here in one SQLite file.%n"
            + "The input has %d posts in %d rooms; a part of it is sent during each fault.%n%n",
        chat.posts(), chat.rooms().size());
    steps.flush();
    try (var cluster = new DemoCluster(network(steps), folder, heapMegabytes)) {
      if (!noSplit && !cluster.canSplit()) {
        cluster.relayTraffic();
      }
      DemoResult result;
      String admin;
      try (var progress = new Progress(steps, !json && isTerminal())) {
        progress.step("node a starts");
        progress.waitFor("node a to be ready");
        cluster.start(List.of("a"));
        admin = cluster.admin("a");
        progress.detail("watch the cluster in a browser:");
        progress.detail(page(admin, cluster));
        progress.step("nodes b, c and d start");
        progress.waitFor("nodes b, c and d to be ready");
        cluster.start(List.of("b", "c", "d"));
        result = Demo.run(chat, cluster, progress);
      }
      if (json) {
        out.println(result.toJson());
      } else {
        result.print(out);
      }
      out.flush();
      result.problems().forEach(it -> spec.commandLine().getErr().println("roster: demo: " + it));
      offerCluster(steps, admin, cluster);
      return result.problems().isEmpty();
    }
  }

  private Optional<NetnsNetwork> network(PrintWriter steps) {
    if (noSplit) {
      steps.printf("The network split is skipped: --no-split is given%n%n");
      return Optional.empty();
    }
    try {
      if (!noNamespaces) {
        return Optional.of(NetnsNetwork.open(DemoCluster.NODES.size()));
      }
    } catch (IllegalStateException | UncheckedIOException _) {
      steps.print("Network namespaces are not available here. ");
    }
    steps.printf("The split uses a relay on loopback.%n%n");
    return Optional.empty();
  }

  private void offerCluster(PrintWriter steps, String admin, DemoCluster cluster)
      throws IOException, InterruptedException {
    if (!keep) {
      steps.println("To look at the page afterwards, run the demo with --keep.");
      return;
    }
    steps.printf(
        "%nThe cluster keeps running. Press Enter or Ctrl-C to stop it.%n  %s%n"
            + "Commands such as 'roster workers' need:%n"
            + "  export ROSTER_ADMIN=%s%n  export ROSTER_ADMIN_TOKEN=%s%n",
        page(admin, cluster), admin, cluster.token());
    steps.flush();
    if (System.in.read() < 0) {
      // Without standard input, only a signal ends the demo.
      Thread.currentThread().join();
    }
  }

  private static String page(String admin, DemoCluster cluster) {
    return "http://%s/#token=%s".formatted(admin, cluster.token());
  }

  @SuppressWarnings("SystemConsoleNull") // null if the JDK has no console module
  private static boolean isTerminal() {
    var console = System.console();
    return console != null && console.isTerminal();
  }
}
