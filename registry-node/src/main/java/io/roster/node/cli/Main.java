package io.roster.node.cli;

import io.roster.net.internal.input.Quantities;
import io.roster.net.internal.input.UserValues;
import io.roster.node.cli.internal.console.StopSignals;
import io.roster.node.cli.internal.launch.ClusterCommand;
import io.roster.node.cli.internal.launch.NodeCommand;
import io.roster.node.cli.internal.launch.NodeFlags;
import io.roster.node.cli.internal.operate.AdminCommands;
import io.roster.node.cli.internal.operate.CertsCommand;
import io.roster.node.cli.internal.operate.DoctorCommand;
import io.roster.node.cli.internal.operate.KeysCommand;
import io.roster.node.cli.internal.operate.MembersCommand;
import io.roster.node.cli.internal.operate.NodesCommand;
import io.roster.node.cli.internal.operate.RpcCommand;
import io.roster.node.cli.internal.operate.TokenCommand;
import io.roster.node.cli.internal.registry.ChildCommand;
import io.roster.node.cli.internal.registry.ConflictsCommand;
import io.roster.node.cli.internal.registry.HistoryCommand;
import io.roster.node.cli.internal.registry.LeasesCommand;
import io.roster.node.cli.internal.registry.LockCommand;
import io.roster.node.cli.internal.registry.RegisterCommand;
import io.roster.node.cli.internal.registry.TopicsCommand;
import io.roster.node.cli.internal.registry.WatchCommand;
import io.roster.node.cli.internal.workers.DeadLettersCommand;
import io.roster.node.cli.internal.workers.ExportCommand;
import io.roster.node.cli.internal.workers.ImportCommand;
import io.roster.node.cli.internal.workers.WorkersCommand;
import io.roster.node.common.internal.SourceCommit;
import io.roster.node.config.internal.StoreUrl;
import java.io.PrintWriter;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The entry point of {@code roster}. */
@Command(
    name = "roster",
    description = "Supervised processes with cluster-wide names.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    commandListHeading = "",
    footer = {"", "Run 'roster COMMAND --help' for details."})
public final class Main implements Runnable {

  /** If this environment variable is set, unexpected errors print a stack trace. */
  private static final String TRACE = "ROSTER_TRACE";

  private static final List<Class<?>> COMMANDS =
      List.of(
          NodeCommand.class,
          CertsCommand.class,
          ClusterCommand.class,
          ConflictsCommand.class,
          HistoryCommand.class,
          DeadLettersCommand.class,
          DoctorCommand.class,
          ExportCommand.class,
          ImportCommand.class,
          KeysCommand.class,
          LeasesCommand.class,
          LockCommand.class,
          MembersCommand.class,
          NodesCommand.class,
          RegisterCommand.class,
          RpcCommand.class,
          TokenCommand.class,
          TopicsCommand.class,
          WatchCommand.class,
          WorkersCommand.class);

  @Spec private CommandSpec spec;

  @SuppressWarnings("NullAway.Init") // picocli injects spec before run
  private Main() {}

  static void configureLogging() {
    var properties = System.getProperties();
    properties.putIfAbsent("logback.configurationFile", "io/roster/node/cli/logback.xml");
    properties.putIfAbsent("hazelcast.logging.type", "slf4j");
  }

  public static void main(String[] args) {
    StopSignals.dieOfCtrlC();
    if (ChildCommand.isWrapper(args)) {
      StopSignals.dropOthers();
    }
    configureLogging();
    System.setProperty("picocli.disable.closures", "true"); // its search for Groovy opens all jars
    var out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    var err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    StopSignals.exit(run(out, err, args));
  }

  /** Runs one command and returns its exit code. */
  public static int run(PrintWriter out, PrintWriter err, String... args) {
    int code =
        areDecoded(args, err)
            ? commandLine(commandsFor(args))
                .setExpandAtFiles(!ChildCommand.isTakenBy(args))
                .setOut(out)
                .setErr(err)
                .execute(args)
            : RosterCommand.USAGE;
    out.flush();
    err.flush();
    return code;
  }

  /**
   * The JVM replaces the bytes that the locale cannot decode with U+FFFD, which would name another
   * worker. The error does not quote the argument, which can be a secret.
   */
  private static boolean areDecoded(String[] args, PrintWriter err) {
    for (int i = 0; i < args.length; i++) {
      if (args[i].indexOf(0xFFFD) >= 0) {
        err.printf(
            "roster: expected text in the locale's encoding %s in argument %s, got: other bytes."
                + " Use UTF-8 and set LC_ALL=C.UTF-8.%n",
            System.getProperty("native.encoding"), i + 1);
        return false;
      }
    }
    return true;
  }

  public static CommandLine commandLine() {
    return commandLine(commands());
  }

  private static CommandLine commandLine(Stream<AnnotatedElement> commands) {
    var line = new CommandLine(new Main());
    line.getCommandSpec().versionProvider(() -> new String[] {version()});
    commands
        .map(Main::read)
        .sorted(Comparator.comparing(CommandLine::getCommandName))
        .forEach(command -> line.addSubcommand(withHelp(command)));
    line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandTopics::render);
    var whole = converter(Quantities::wholeInt);
    return line.registerConverter(Integer.class, whole)
        .registerConverter(int.class, whole)
        .registerConverter(long.class, converter(Quantities::wholeNumber))
        .registerConverter(Path.class, converter(UserValues::path))
        .registerConverter(double.class, Main::number)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setParameterExceptionHandler(Main::onBadArguments)
        .setExecutionExceptionHandler(Main::onFailure);
  }

  private static String version() {
    var version =
        Objects.requireNonNullElse(
            Main.class.getPackage().getImplementationVersion(), "development");
    return "roster %s (Java %s), %s"
        .formatted(version, Runtime.version().feature(), SourceCommit.OWN.describe());
  }

  /** Reading the annotations of all commands would take longer than most commands run. */
  private static Stream<AnnotatedElement> commandsFor(String[] args) {
    if (args.length == 1 && List.of("--version", "-V").contains(args[0])) {
      return Stream.empty();
    }
    return commands()
        .filter(command -> args.length > 0 && nameOf(command).equals(args[0]))
        .findFirst()
        .map(Stream::of)
        .orElseGet(Main::commands);
  }

  /** Classes and methods. The stream looks at the other jars only when it gets to them. */
  private static Stream<AnnotatedElement> commands() {
    return Stream.<Supplier<Stream<? extends AnnotatedElement>>>of(
            () -> CommandLine.getCommandMethods(AdminCommands.class, null).stream(),
            COMMANDS::stream,
            () ->
                ServiceLoader.load(RosterCommand.class).stream().map(ServiceLoader.Provider::type))
        .flatMap(Supplier::get);
  }

  private static String nameOf(AnnotatedElement command) {
    String name = command.getAnnotation(Command.class).name();
    return command instanceof Method method && name.equals(CommandSpec.DEFAULT_COMMAND_NAME)
        ? method.getName()
        : name;
  }

  private static CommandLine read(AnnotatedElement command) {
    return new CommandLine(
        command.equals(NodeCommand.class)
            ? NodeFlags.addTo(CommandSpec.forAnnotatedObject(new NodeCommand()))
            : command);
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "expected a command, got: none");
  }

  private static double number(String text) {
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException e) {
      throw new TypeConversionException("expected a number, got: " + text);
    }
  }

  private static <T> ITypeConverter<T> converter(Function<String, T> parse) {
    return text -> {
      try {
        return parse.apply(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    };
  }

  private static CommandLine withHelp(CommandLine command) {
    if (!command.getCommandSpec().optionsMap().containsKey("--help")) {
      // Not added directly: picocli would then pass the wrong arguments to command methods.
      command.addMixin("help", CommandSpec.create().mixinStandardHelpOptions(true));
    }
    command.getSubcommands().values().forEach(Main::withHelp);
    return command;
  }

  private static int onBadArguments(ParameterException problem, String[] args) {
    var line = problem.getCommandLine();
    var err = line.getErr();
    err.println("roster: " + StoreUrl.hideIn(expectation(problem)));
    if (problem instanceof UnmatchedArgumentException unmatched) {
      unmatched.getSuggestions().stream()
          .findFirst()
          .ifPresent(s -> err.println("Did you mean " + s + "?"));
    }
    err.println("Try '" + line.getCommandSpec().qualifiedName() + " --help'.");
    return RosterCommand.USAGE;
  }

  private static String expectation(ParameterException problem) {
    if (problem instanceof UnmatchedArgumentException unmatched) {
      var line = problem.getCommandLine();
      var got = unmatched.getUnmatched().getFirst();
      if (got.startsWith("-")) {
        var options = line.getCommandSpec().options();
        return expectedOneOf(options.stream().map(OptionSpec::longestName).sorted(), got);
      }
      return line.getSubcommands().isEmpty()
          ? "expected no further argument, got: " + got
          : expectedOneOf(line.getSubcommands().keySet().stream(), got);
    }
    if (problem.getArgSpec() instanceof OptionSpec option && option.auxiliaryTypes()[0].isEnum()) {
      var choices =
          Arrays.stream(option.auxiliaryTypes()[0].getEnumConstants())
              .map(value -> value.toString().toLowerCase(Locale.ROOT));
      return "Invalid value for option '%s': %s"
          .formatted(option.longestName(), expectedOneOf(choices, problem.getValue()));
    }
    return String.valueOf(problem.getMessage());
  }

  private static String expectedOneOf(Stream<String> choices, String got) {
    return "expected one of " + String.join(", ", choices.toList()) + ", got: " + got;
  }

  private static int onFailure(
      Exception problem, CommandLine line, CommandLine.ParseResult parsed) {
    var err = line.getErr();
    return switch (problem) {
      case CommandFailure failure -> {
        err.println("roster: " + failure.getMessage());
        yield failure.exitCode();
      }
      case IllegalArgumentException bad -> {
        err.println("roster: " + bad.getMessage());
        yield RosterCommand.USAGE;
      }
      default -> {
        err.println("roster: " + line.getCommandName() + " failed: " + problem);
        if (System.getenv(TRACE) != null) {
          problem.printStackTrace(err);
        } else {
          err.println("Set " + TRACE + "=1 for a stack trace.");
        }
        yield RosterCommand.FAILED;
      }
    };
  }
}
