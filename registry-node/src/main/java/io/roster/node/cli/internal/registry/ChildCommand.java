package io.roster.node.cli.internal.registry;

import com.google.common.collect.Range;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.internal.console.AdminConsole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The picocli mixin of commands that hold a lease while they run the words after {@code --}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before use
public final class ChildCommand {
  private static final Range<Duration> TTL =
      Range.closed(Duration.ofSeconds(2), Duration.ofHours(1));

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description = "How long the lease outlasts a crash of this program: 2s to 1h. Default: 15s.")
  private String ttl = "15s";

  @Option(
      names = "--stop-grace",
      paramLabel = "TIME",
      description =
          "After a requested stop, how long the rest of the process group may outlast the command. Default: 30s.")
  private String stopGrace = "30s";

  /** Whether this program only wraps a command, so that scripts see it in that command's place. */
  public static boolean isWrapper(String[] args) {
    return isTakenBy(args) && !args[0].equals("drill") && List.of(args).contains("--");
  }

  /** Whether an argument such as {@code @file} can be meant for another program. */
  public static boolean isTakenBy(String[] args) {
    return (args.length > 0 && Set.of("lock", "register").contains(args[0]))
        || (args.length > 1 && args[0].equals("drill") && args[1].equals("app"));
  }

  /** Keeps picocli from reading the words after {@code --}. */
  static final class Hidden implements IParameterPreprocessor {
    @Override
    public boolean preprocess(
        Stack<String> args, CommandSpec command, ArgSpec arg, Map<String, Object> info) {
      args.subList(0, args.lastIndexOf("--") + 1).clear(); // the first argument is on top
      return false;
    }
  }

  /** The program and its arguments; empty without {@code --}. */
  List<String> words() {
    return wordsOf(spec);
  }

  public static List<String> wordsOf(CommandSpec spec) {
    List<String> all = spec.root().commandLine().getParseResult().expandedArgs();
    int start = all.indexOf("--") + 1;
    if (start == all.size()) {
      throw CommandFailure.usage("expected a command after --, got: none");
    }
    return start == 0 ? List.of() : all.subList(start, all.size());
  }

  Duration stopGrace() {
    return AdminConsole.zeroOrMore("--stop-grace", stopGrace);
  }

  Duration timeToLive() {
    Duration time = AdminConsole.duration("--ttl", ttl);
    if (!TTL.contains(time)) {
      throw CommandFailure.usage("option --ttl: expected 2s to 1h, got: " + ttl);
    }
    return time;
  }
}
