package io.roster.node.cli.internal.launch;

import io.roster.core.identity.NodeName;
import io.roster.node.cli.RosterCommand;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.internal.ModulePath;
import io.roster.node.config.internal.Preflight;
import io.roster.node.config.internal.Preflight.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * What {@code roster node --check} has found. The components are JSON keys.
 *
 * @param node of no use if the name or the configuration file is a problem
 * @param exitCode that of a start that is refused for these problems, or zero
 * @param warnings what a start would accept, although it may be a mistake
 * @param unchecked what only a start can find out
 */
record CheckReport(
    String node,
    boolean ok,
    int exitCode,
    List<String> voters,
    List<String> modules,
    List<Problem> problems,
    List<String> warnings,
    List<String> unchecked) {

  record Problem(String topic, String message) {

    static Problem of(Preflight.Problem found, Function<Throwable, Optional<String>> rewording) {
      Throwable cause = found.cause();
      String message =
          cause instanceof Exception
              ? Objects.requireNonNullElse(cause.getMessage(), cause.toString())
              : cause.toString();
      if (found.topic() == Topic.MODULES) {
        message = NodeCommand.withRootCause(message + ModulePath.adviceFor(cause), cause);
      }
      return new Problem(
          found.topic().name().toLowerCase(Locale.ROOT), rewording.apply(cause).orElse(message));
    }
  }

  /** {@code rewording} returns the message of a problem that the command describes itself. */
  static CheckReport of(
      Optional<NodeOptions> options,
      List<String> modules,
      Preflight preflight,
      Function<Throwable, Optional<String>> rewording) {
    // A start reads the options and loads the jars first.
    boolean isUsage =
        preflight.problems().stream()
            .anyMatch(it -> it.topic() == Topic.OPTIONS || it.topic() == Topic.JARS);
    if (isUsage) {
      preflight.skip("whatever depends on an invalid option or jar");
    }
    boolean isOk = preflight.problems().isEmpty();
    int failure = isUsage ? RosterCommand.USAGE : RosterCommand.FAILED;
    return new CheckReport(
        options.map(it -> it.name().value()).orElse(""),
        isOk,
        isOk ? RosterCommand.OK : failure,
        options.stream().flatMap(it -> it.quorumVoters().stream()).map(NodeName::value).toList(),
        modules,
        preflight.problems().stream().map(it -> Problem.of(it, rewording)).toList(),
        preflight.warnings(),
        preflight.unchecked());
  }

  /** The result comes last, because a service manager shows only the end of the output. */
  String text() {
    var lines = new ArrayList<String>();
    lines.add("not checked:");
    unchecked.forEach(it -> lines.add("  - " + it));
    if (!warnings.isEmpty()) {
      lines.add("warnings:");
      warnings.forEach(it -> lines.add("  - " + it));
    }
    if (ok) {
      lines.add("node " + node + ": found nothing that a start would refuse");
      lines.add("  voters: " + describeVoters());
      lines.add("  modules: " + (modules.isEmpty() ? "none" : String.join(", ", modules)));
    } else {
      lines.add("a start would be refused:");
      problems.forEach(it -> lines.add("  - " + it.message()));
    }
    return String.join(System.lineSeparator(), lines);
  }

  private String describeVoters() {
    if (voters.isEmpty()) {
      return "none";
    }
    return String.join(", ", voters) + (voters.contains(node) ? "" : "; this node does not vote");
  }
}
