package io.roster.testkit.command;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.node.config.internal.ModulePath;
import io.roster.testkit.drill.internal.app.AppPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that make {@code roster drill app} the drill of a deploy. */
final class OldBuildOptions {
  /** Such a path means the same to a shell inside and outside of quotes. */
  private static final String PLAIN_PATH = "[\\p{L}\\w@%+,./-]+";

  private static final Pattern JAR =
      Pattern.compile("(?<=^|[\\s'\":=])" + PLAIN_PATH + "\\.jar(?=$|[\\s'\":;])");

  @Option(
      names = "--from",
      paramLabel = "OLD_JAR",
      description =
          "Drill a deploy instead of the faults: start this old build, upgrade node a, kill it once, upgrade the others, and roll all back."
              + " Fails on a failed call or an unreadable state. It replaces all values of --module, or the jar in --node-command."
              + " Repeatable with --module.")
  private List<Path> jars = new ArrayList<>();

  @Option(
      names = "--from-command",
      paramLabel = "COMMAND",
      description =
          "Instead of --from: the whole --node-command of the old build, such as another script.")
  private @Nullable String command;

  /** Empty without these options. {@code newCommand} is that of {@code --node-command}. */
  Optional<AppPlan.Build> build(@Nullable String newCommand) {
    if (command != null) {
      checkArgument(jars.isEmpty(), "expected --from or --from-command, got: both");
      checkArgument(!command.isBlank(), "option --from-command: expected a command, got: none");
      checkArgument(
          newCommand != null, "option --from-command: expected --node-command, got: --module");
      return Optional.of(new AppPlan.Build(List.of(), command));
    }
    if (jars.isEmpty()) {
      return Optional.empty();
    }
    if (newCommand == null) {
      jars.forEach(OldBuildOptions::requireModule);
      return Optional.of(new AppPlan.Build(jars, ""));
    }
    checkArgument(
        jars.size() == 1,
        "option --from: expected one jar for --node-command, got: %s",
        jars.size());
    requireJar(jars.getFirst());
    return Optional.of(new AppPlan.Build(List.of(), withJar(newCommand, jars.getFirst())));
  }

  private static void requireModule(Path value) {
    try {
      ModulePath.requireJars(value);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          String.valueOf(e.getMessage())
              .replace("option --module", "option --from")
              .replaceFirst("Use --node-command .*", "Give the new build with --node-command"),
          e);
    }
  }

  private static void requireJar(Path jar) {
    String problem = "option --from: expected a readable jar, got: %s (%s)";
    checkArgument(Files.isRegularFile(jar), problem, jar, "not a file");
    try {
      new JarFile(jar.toFile()).close();
    } catch (IOException e) {
      throw new IllegalArgumentException(problem.formatted(jar, e.getMessage()), e);
    }
  }

  /** Replaces the jar after {@code -jar}, or else the only one. */
  static String withJar(String command, Path old) {
    String remedy = "Pass the old build's command with --from-command";
    checkArgument(
        old.toString().matches(PLAIN_PATH),
        "option --from: expected a path that needs no quotes, got: %s. %s",
        old,
        remedy);
    List<MatchResult> found = JAR.matcher(command).results().toList();
    if (command.matches("(?s).*\\s-jar\\s.*")) {
      found = found.stream().filter(it -> endsWith(command, it, "\\s-jar\\s+['\"]?")).toList();
    }
    // After a space inside quotes, it has found only the end of a path.
    checkArgument(
        found.size() == 1 && Files.isRegularFile(Path.of(found.getFirst().group())),
        "option --from: expected one existing jar in --node-command, got: %s. %s",
        found.isEmpty() ? "none" : found.stream().map(MatchResult::group).toList(),
        remedy);
    MatchResult jar = found.getFirst();
    return command.substring(0, jar.start()) + old + command.substring(jar.end());
  }

  private static boolean endsWith(String command, MatchResult before, String pattern) {
    return command.substring(0, before.start()).matches("(?s).*" + pattern);
  }
}
