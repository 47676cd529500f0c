package io.roster.testkit.command;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Strings;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.launch.ClusterLayout;
import io.roster.node.cli.internal.launch.EmbeddedLaunch;
import io.roster.node.cli.internal.registry.ChildCommand;
import io.roster.node.config.internal.ModulePath;
import io.roster.node.config.internal.StoreUrl;
import io.roster.testkit.drill.internal.app.AppDrill;
import io.roster.testkit.drill.internal.app.AppFault;
import io.roster.testkit.drill.internal.app.AppPlan;
import io.roster.testkit.drill.internal.app.AppVerdict;
import io.roster.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code roster drill app}. */
@Command(
    name = "app",
    showEndOfOptionsDelimiterInUsageHelp = true,
    description = {
      "Runs your application on local nodes through splits, kills and pauses. Needs no root.",
      "Exit code 0 only if, after each fault, all nodes agree on one living owner for each name,"
          + " and the names of --keep and all supervisors that gave up have returned. Other lost names are only listed.",
      "It records when the code of each name, lock and election runs, and warns of code that outlives its right.",
      "With --from, it drills a deploy and its rollback under your load instead, and also fails on a failed call or an unreadable state."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
final class AppDrillCommand implements RosterCommand {
  private static final int NODES_MAX = 9;
  private static final int PORT_MAX = 65_000;
  private static final int ROUNDS_MAX = 1_000;
  private static final Duration HOLD = Duration.ofSeconds(8);
  private static final Duration HAND_OVER = Duration.ofSeconds(30);

  @Spec private CommandSpec spec;
  @Mixin private final DrillRunner runner = new DrillRunner();
  @Mixin private final OldBuildOptions from = new OldBuildOptions();

  @Option(names = "--module", paramLabel = "JAR", description = ModulePath.HELP)
  private List<Path> modules = new ArrayList<>();

  @Option(names = "--node-command", paramLabel = "COMMAND", description = EmbeddedLaunch.HELP)
  private @Nullable String nodeCommand;

  @Option(
      names = "--store",
      paramLabel = "URL",
      description =
          "A test database for the workers, as for 'roster node'. Its rows stay."
              + " Default: the store of --node-command if it is on this machine, or else memory.")
  private @Nullable String store;

  @Option(
      names = "--check",
      paramLabel = "COMMAND",
      description =
          "A shell command that runs after the load has stopped, with the same variables, while the nodes still run."
              + " The drill fails unless it exits with 0 within a minute, or within --recover-within if that is longer.")
  private @Nullable String check;

  @Option(
      names = "--strict",
      description =
          "Fail on any warning, such as code that outlives its name, lock or term, a kept or lost state, a child that stays down, a dead letter or a load that had to be killed.")
  private boolean isStrict;

  @Option(
      names = "--keep",
      paramLabel = "PREFIX",
      description =
          "Fail if a name with this prefix does not return after a fault, or none ever exists. Repeatable.")
  private List<String> keep = new ArrayList<>();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "2 to " + NODES_MAX + " nodes, named a, b and so on. Default: 3.")
  private int nodes = 3;

  @Option(
      names = "--no-quorum",
      description =
          "Let both sides of a split go on. Default: all nodes are voters, unless --node-command chooses none.")
  private boolean noQuorum;

  @Option(
      names = "--port",
      paramLabel = "N",
      description = "The first port, as for 'roster cluster'. Default: free ports.")
  private @Nullable Integer port;

  @Option(
      names = "--faults",
      paramLabel = "FAULT",
      split = ",",
      defaultValue = "split,kill,pause",
      description =
          "split: a cut between two sides; kill: kill -9 and a restart; pause: SIGSTOP;"
              + " restart: SIGTERM and a start; one-way: nothing that one node sends arrives. Default: ${DEFAULT-VALUE}.")
  private List<AppFault.Kind> faults;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description =
          "Number of faults, at most " + ROUNDS_MAX + ". Default: each fault on each node.")
  private @Nullable Integer rounds;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Determines the order and targets of the faults. Default: random.")
  private long seed = new Random().nextInt(1_000_000);

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      defaultValue = "5s",
      converter = DurationConverter.class,
      description =
          "Time before the first fault, once each --keep has matched. With --from, also after each step. Default: ${DEFAULT-VALUE}.")
  private Duration warmUp;

  @Option(
      names = "--hold",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "A fault lasts this long, and until the nodes have noticed it. Default: 8s, and up to 30s more"
              + " until the locks, elections and leased names that it cuts off have changed hands.")
  private @Nullable Duration hold;

  @Option(
      names = "--recover-within",
      paramLabel = "TIME",
      defaultValue = "60s",
      converter = DurationConverter.class,
      description =
          "How long to wait for agreement and for the names of --keep. Default: ${DEFAULT-VALUE}.")
  private Duration recovery;

  @Option(names = "--report", paramLabel = "FILE", description = "Write an HTML report.")
  private @Nullable Path report;

  @Parameters(
      paramLabel = "COMMAND",
      description =
          "The load. It finds the nodes in ROSTER_CONNECT, or in ROSTER_HTTP with ROSTER_HTTP_TOKEN, and gets SIGTERM at the end."
              + " The drill fails if it fails, or ends before the first fault.")
  private List<String> parameters = new ArrayList<>();

  @Override
  public Integer call() throws InterruptedException, IOException {
    List<String> command = command();
    ReportFile.check(report);
    AppPlan plan = plan(command);
    return runner.run(
        (logs, out) -> {
          AppVerdict verdict =
              AppDrill.run(
                  plan,
                  command,
                  logs,
                  line -> AdminConsole.println(spec.commandLine().getErr(), line));
          out.println(verdict.summary());
          if (report != null) {
            Files.writeString(report, verdict.html());
          }
          return new DrillRunner.Result(verdict.isPass(), verdict.toJson());
        });
  }

  /** The words after {@code --} as they were typed, so that a stray argument is never run. */
  private List<String> command() {
    List<String> words = ChildCommand.wordsOf(spec);
    if (parameters.size() > words.size()) {
      throw CommandFailure.usage("expected -- before the command, got: " + parameters.getFirst());
    }
    return words;
  }

  private int firstPort() {
    if (port == null) {
      return FreePorts.firstOf(nodes);
    }
    int first = port;
    checkArgument(
        first >= 1 && first <= PORT_MAX,
        "option --port: expected 1 to %s, got: %s",
        PORT_MAX,
        first);
    // The nodes would join a cluster that has these ports.
    if (!FreePorts.areFree(first, nodes)) {
      throw CommandFailure.failed(
          "option --port: expected free ports from " + first + ", got: one that is in use");
    }
    return first;
  }

  private AppPlan plan(List<String> load) {
    checkArgument(
        nodes >= 2 && nodes <= NODES_MAX,
        "option --nodes: expected 2 to %s, got: %s",
        NODES_MAX,
        nodes);
    var kinds = faults.stream().distinct().toList();
    checkArgument(
        !kinds.isEmpty(),
        "option --faults: expected split, kill, pause, restart or one-way, got: none");
    int count = rounds == null ? kinds.size() * nodes : rounds;
    checkArgument(
        count >= 1 && count <= ROUNDS_MAX,
        "option --rounds: expected 1 to %s, got: %s",
        ROUNDS_MAX,
        count);
    var times =
        hold == null
            ? new AppPlan.Times(warmUp, HOLD, HAND_OVER, recovery)
            : new AppPlan.Times(warmUp, hold, Duration.ZERO, recovery);
    for (Duration time : List.of(warmUp, times.hold(), recovery)) {
      checkArgument(time.toDays() == 0, "expected a time below 24h, got: %sh", time.toHours());
    }
    checkArgument(
        recovery.toSeconds() > 0,
        "option --recover-within: expected at least 1s, got: %sms",
        recovery.toMillis());
    checkArgument(
        nodeCommand != null || !modules.isEmpty(),
        "expected --module or --node-command, got: neither");
    EmbeddedLaunch.check(nodeCommand, modules);
    checkArgument(
        check == null || !check.isBlank(), "option --check: expected a command, got: none");
    String url = Strings.nullToEmpty(store);
    if (store != null) {
      var _ = AdminConsole.option("--store", () -> StoreUrl.ofDatabase(url));
    }
    Optional<AppPlan.Build> old = from.build(nodeCommand);
    if (old.isPresent()) {
      checkArgument(!load.isEmpty(), "a deploy: expected a load after --, got: none");
      for (String option : List.of("--faults", "--rounds", "--seed")) {
        checkArgument(
            !spec.commandLine().getParseResult().hasMatchedOption(option),
            "a deploy has fixed steps: expected no %s",
            option);
      }
    }
    var layout = new ClusterLayout(nodes, firstPort(), !noQuorum);
    return new AppPlan(
        new AppPlan.Nodes(layout, modules, Strings.nullToEmpty(nodeCommand), url, old),
        seed,
        old.isPresent()
            ? AppFault.deploy(layout.names())
            : AppFault.schedule(kinds, layout.names(), count, seed),
        new AppPlan.Demands(keep, Strings.nullToEmpty(check), isStrict),
        times,
        repeat(old.isEmpty()));
  }

  /** This command with its seed, for a shell. */
  private String repeat(boolean isRandom) {
    ParseResult own = spec.commandLine().getParseResult();
    var words = new ArrayList<>(spec.root().commandLine().getParseResult().originalArgs());
    if (isRandom && !own.hasMatchedOption("--seed")) {
      int end = words.indexOf("--");
      words.addAll(end < 0 ? words.size() : end, List.of("--seed", Long.toString(seed)));
    }
    return words.stream()
        .map(it -> it.matches("[\\w@%+=:,./-]+") ? it : "'" + it.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" ", spec.root().name() + " ", ""));
  }
}
