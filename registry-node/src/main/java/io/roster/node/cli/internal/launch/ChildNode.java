package io.roster.node.cli.internal.launch;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.roster.net.internal.input.OptionNames;
import io.roster.node.cli.Main;
import io.roster.node.cli.RosterCommand;
import io.roster.node.config.OptionsReader;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** {@code roster node} in a JVM of its own, which never outlives the JVM that started it. */
record ChildNode(Process process, Path log) {

  /** The launch scripts set it to a file with the JVM options of a node. */
  private static final String NODE_ARGS = "roster.node.args";

  private static final String ERROR = "roster: ";

  /** Runs in the child. Its standard input is a pipe, which closes however the parent ends. */
  static void main(String[] args) {
    Thread.ofPlatform()
        .daemon()
        .name("parent")
        .start(
            () -> {
              try {
                System.in.transferTo(OutputStream.nullOutputStream());
              } catch (IOException _) {
                // A broken pipe means the same as a closed one.
              }
              Runtime.getRuntime().halt(RosterCommand.FAILED);
            });
    Main.main(args);
  }

  static ChildNode start(List<String> flags, Path log) throws IOException {
    List<String> command = java();
    Collections.addAll(command, ChildNode.class.getName(), "node", "--json", "--ready-within=0");
    command.addAll(flags);
    var builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    withheldVariables().forEach(builder.environment()::remove);
    return new ChildNode(builder.start(), log);
  }

  /** The options in the environment. They could connect the node to a real cluster or database. */
  static List<String> withheldVariables() {
    return OptionsReader.defaults().keySet().stream()
        .map(OptionNames::variable)
        .filter(System.getenv()::containsKey)
        .sorted()
        .toList();
  }

  private static List<String> java() {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // Module options and properties. This JVM's collector and caches would not suit a node.
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.startsWith("--") || option.startsWith("-D"))
        .forEach(command::add);
    Collections.addAll(command, "-cp", System.getProperty("java.class.path"));
    String file = System.getProperty(NODE_ARGS, "");
    command.add(file.isEmpty() ? "-Xmx512m" : "@" + file);
    Splitter.on(CharMatcher.whitespace())
        .omitEmptyStrings()
        .split(System.getenv().getOrDefault("ROSTER_JAVA_OPTS", ""))
        .forEach(command::add);
    return command;
  }

  /** Blocks until the node's standard output ends. {@code others} gets what its modules print. */
  void follow(Runnable onReady, Consumer<String> others) {
    try (var lines = process.inputReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.contains("{\"event\":\"ready\",\"node\":")) {
          onReady.run();
        } else if (!line.startsWith("{\"event\":\"left\",\"node\":")) {
          others.accept(line);
        }
      }
    } catch (IOException _) {
      // The node was killed.
    }
  }

  /** The last error that the command has printed. */
  Optional<String> error() {
    try (var reader = new BufferedReader(new InputStreamReader(Files.newInputStream(log), UTF_8))) {
      return reader
          .lines()
          .filter(line -> line.startsWith(ERROR) && !line.contains("no secret is set"))
          .reduce((_, later) -> later)
          .map(line -> line.substring(ERROR.length()));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
