package io.roster.testkit.compatibility;

import io.roster.testkit.cluster.ChildProcesses;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs commands in a folder that stays in {@code target/compatibility}, with their output. */
final class Shell implements AutoCloseable {

  private final Path folder;
  private final Map<String, String> environment = new HashMap<>();
  private final ChildProcesses children = ChildProcesses.open();

  Shell(String name) throws IOException {
    var parent = Files.createDirectories(Path.of("target/compatibility").toAbsolutePath());
    folder = Files.createTempDirectory(parent, name + "-");
    export("JAVA_HOME", System.getProperty("java.home"));
  }

  Path folder() {
    return folder;
  }

  void export(String variable, String value) {
    environment.put(variable, value);
  }

  /** Starts a JVM with the options of this checkout's launcher, and the timeouts of the tests. */
  Jvm java(String name, List<String> classPath, List<String> arguments) throws IOException {
    var command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + Build.current().jvmArguments(),
                "-Xmx1g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Droster.patient=true",
                "-Dlogback.configurationFile="
                    + Build.current().root().resolve(".mvn/logback-test.xml"),
                "-cp",
                String.join(File.pathSeparator, classPath)));
    command.addAll(arguments);
    return start(name, command);
  }

  Jvm start(String name, List<String> command) throws IOException {
    var out = folder.resolve(name + ".out");
    var log = folder.resolve(name + ".log");
    var builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectOutput(out.toFile())
            .redirectError(log.toFile());
    builder.environment().keySet().removeIf(variable -> variable.startsWith("ROSTER_"));
    builder.environment().putAll(environment);
    return new Jvm(children.start(builder), out, log);
  }

  /** Waits for the end of a command. Returns why it has failed, if it has. */
  static Optional<String> failure(Jvm command) throws InterruptedException {
    if (!command.process().waitFor(Lab.DEADLINE.multipliedBy(2))) {
      command.process().descendants().forEach(ProcessHandle::destroyForcibly);
      command.process().destroyForcibly();
      return Optional.of("has not ended, see " + command.log());
    }
    int code = command.process().exitValue();
    return Optional.of("exit code %d, see %s".formatted(code, command.log()))
        .filter(_ -> code != 0);
  }

  @Override
  public void close() {
    children.close();
  }
}
