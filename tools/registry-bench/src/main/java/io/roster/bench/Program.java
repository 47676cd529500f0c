package io.roster.bench;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.node.cli.internal.launch.ChildJvm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Runs external programs in a temporary directory. */
public final class Program implements AutoCloseable {

  private static final int TAIL_MAX = 2_000;

  private final Path folder;

  public Program() throws IOException {
    folder = Files.createTempDirectory("roster-bench");
  }

  /** Copies a resource of {@code owner} into the directory. */
  public void copy(Class<?> owner, String resource) throws IOException {
    try (var in = owner.getResourceAsStream(resource)) {

      Files.copy(Objects.requireNonNull(in, resource), folder.resolve(resource));
    }
  }

  /** Runs a command and returns its stdout and stderr. Throws if it fails or times out. */
  public String run(Duration within, List<String> command)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile(folder, "output", ".txt");
    var process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      if (!process.waitFor(within.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IOException(
            "expected %s to end within %s, got: %s"
                .formatted(command.getFirst(), within, tail(output)));
      }
      if (process.exitValue() != 0) {
        throw new IOException(
            "expected %s to succeed, got exit code %d: %s"
                .formatted(command.getFirst(), process.exitValue(), tail(output)));
      }
      return Files.readString(output, StandardCharsets.UTF_8);
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  /**
   * Runs {@code main} in a child JVM and returns its results. The child inherits the class path and
   * the {@code --add-opens} flags, which Roster's scheduler needs.
   */
  public static Map<String, Rounds> runJava(
      Class<?> main, List<String> flags, List<String> arguments)
      throws IOException, InterruptedException {
    var jvm = new ChildJvm().inherit("--add-opens").options(flags);
    List<String> command = jvm.builder(main.getName(), arguments).command();
    try (var program = new Program()) {
      return ResultLines.parse(program.run(Duration.ofMinutes(8), command));
    }
  }

  private static String tail(Path output) throws IOException {
    String all = Files.readString(output, StandardCharsets.UTF_8);
    return all.substring(Math.max(0, all.length() - TAIL_MAX)).strip();
  }

  @Override
  public void close() throws IOException {
    MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
  }
}
