package io.roster.node;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.roster.core.internal.patience.PatientTests;
import io.roster.node.cli.Main;
import io.roster.node.cli.internal.launch.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs {@code roster} or another program in a separate JVM and writes its output to files. */
final class NodeJvm implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Process process;
  private final Path out;
  private final Path err;

  private NodeJvm(Process process, Path out, Path err) {
    this.process = process;
    this.out = out;
    this.err = err;
  }

  static NodeJvm start(Path folder, String... arguments) throws IOException {
    return start(folder, Main.class, arguments);
  }

  static NodeJvm start(Path folder, Class<?> main, String... arguments) throws IOException {
    return start(folder, Map.of(), main, arguments);
  }

  static NodeJvm start(
      Path folder, Map<String, String> environment, Class<?> main, String... arguments)
      throws IOException {
    return startThrough("exec @ARGV", folder, environment, main, arguments);
  }

  /**
   * Runs the JVM from a line of Perl. Unlike a JVM or a shell, Perl can enable the signals that a
   * build under nohup or in the background inherits as ignored.
   */
  static NodeJvm startThrough(
      String perl, Path folder, Map<String, String> environment, Class<?> main, String... arguments)
      throws IOException {
    var jvm =
        new ChildJvm()
            .inherit("--")
            .options(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"))
            .options(List.of(PatientTests.jvmOption()))
            .withhold(variable -> variable.startsWith("ROSTER_"));
    // A test can put service files into the folder.
    String classPath = System.getProperty("java.class.path") + File.pathSeparator + folder;
    // From .ci/class-cache. The class path must begin with the jars of the cache.
    String cache = System.getProperty("nodes.classCache", "");
    if (!cache.isEmpty()) {
      jvm.options(ChildJvm.cacheOptions(cache));
      classPath = read(Path.of(cache + ".jars")).strip() + File.pathSeparator + classPath;
    }
    var out = Files.createTempFile(folder, "jvm", ".out");
    var err = Files.createTempFile(folder, "jvm", ".err");
    var builder = jvm.classPath(classPath).builder(main.getName(), List.of(arguments));
    String script = "$SIG{$_} = 'DEFAULT' for qw(HUP INT QUIT TERM); " + perl;
    builder.command().addAll(0, List.of("perl", "-e", script));
    builder.redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.environment().put("PERL_BADLANG", "0"); // no warning about a missing locale
    builder.environment().putAll(environment);
    return new NodeJvm(builder.start(), out, err);
  }

  /** A node on free ports, by default with the memory store. */
  static NodeJvm node(Path folder, String name, String... more) throws IOException {
    var arguments = new ArrayList<>(List.of("node", "--name", name, "--port", "0", "--json"));
    arguments.addAll(List.of(more));
    if (arguments.stream().noneMatch(it -> it.matches("--store(=.*)?"))) {
      arguments.add("--store=memory");
    }
    return start(folder, arguments.toArray(String[]::new));
  }

  /** Waits for the node's ready line. */
  JsonObject ready() {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(50))
        .until(() -> out().contains("\n") || !process.isAlive());
    if (!out().contains("{")) {
      throw new AssertionError("the node ended before it was ready: " + err());
    }
    return JsonParser.parseString(out().lines().findFirst().orElseThrow()).getAsJsonObject();
  }

  /** Writes a line to standard input. */
  void type(String line) throws IOException {
    process.outputWriter().append(line).append('\n').flush();
  }

  /** Sends SIGTERM. */
  void terminate() {
    process.destroy();
  }

  /** Sends a signal such as {@code STOP} or {@code CONT}. */
  void signal(String name) throws IOException, InterruptedException {
    int failed =
        new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor();
    if (failed != 0) {
      throw new IOException("expected signal " + name + " to be sent, got: exit code " + failed);
    }
  }

  int exitCode() throws InterruptedException {
    return exitCode(TIMEOUT);
  }

  int exitCode(Duration within) throws InterruptedException {
    if (!process.waitFor(within.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError("still running: " + out() + err());
    }
    return process.exitValue();
  }

  String out() {
    return read(out);
  }

  String err() {
    return read(err);
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
