package io.roster.testkit.cluster;

import io.roster.testkit.internal.Signals;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A child JVM. Its standard error goes to {@code NAME.log}, and its standard output to {@code
 * NAME.out} and a listener. Thread-safe.
 */
public final class JvmNode implements NodeHandle {

  private static final int LOG_TAIL_LINES = 25;

  private final String name;
  private final Path log;
  private final Process process;
  private final BufferedWriter input;
  private final CompletableFuture<String> ready = new CompletableFuture<>();

  private JvmNode(String name, Path log, Process process) {
    this.name = name;
    this.log = log;
    this.process = process;
    this.input = process.outputWriter(StandardCharsets.UTF_8);
  }

  static JvmNode start(
      JvmLaunch launch,
      ChildProcesses children,
      Path log,
      Predicate<String> isReadyLine,
      Consumer<String> listener)
      throws IOException {
    Path home = Objects.requireNonNull(log.toAbsolutePath().getParent());
    var builder = launch.jvm(home).builder(launch.mainClass(), launch.arguments());
    builder.command(launch.place().command(builder.command()));
    builder.redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    var node = new JvmNode(launch.name(), log, children.start(builder));
    var outLog = log.resolveSibling(launch.name() + ".out");
    Thread.ofPlatform()
        .daemon()
        .name("stdout@" + launch.name())
        .start(() -> node.readOutput(outLog, isReadyLine, listener));
    return node;
  }

  @Override
  public String name() {
    return name;
  }

  public long pid() {
    return process.pid();
  }

  public Path log() {
    return log;
  }

  @Override
  public boolean isAlive() {
    return process.isAlive();
  }

  @Override
  public String awaitReady(Duration within) throws InterruptedException {
    try {
      return ready.get(within.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "node %s: not ready within %d s%n%s".formatted(name, within.toSeconds(), logTail()), e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(
          "node %s: exited before it was ready, exit code %s%n%s"
              .formatted(name, exitCode(), logTail()),
          e);
    }
  }

  @Override
  public void writeLine(String line) {
    synchronized (input) {
      try {
        input.write(line);
        input.write('\n');
        input.flush();
      } catch (IOException e) {
        // The JVM has exited.
      }
    }
  }

  /** Sends SIGTERM and does not wait. */
  public void askToEnd() {
    process.destroy();
  }

  /** Sends SIGTERM. Kills the JVM and returns false if it does not exit in time. */
  public boolean stop(Duration within) throws InterruptedException {
    askToEnd();
    if (process.waitFor(within.toMillis(), TimeUnit.MILLISECONDS)) {
      return true;
    }
    kill();
    return false;
  }

  /** Sends SIGKILL and does not wait. */
  public void startKill() {
    process.destroyForcibly();
  }

  /** Sends SIGKILL and waits for the exit. */
  public void kill() throws InterruptedException {
    startKill();
    process.waitFor();
  }

  public void pause() throws InterruptedException {
    signal("STOP");
  }

  public void resume() throws InterruptedException {
    signal("CONT");
  }

  public int awaitExit(Duration within) throws InterruptedException, TimeoutException {
    if (!process.waitFor(within.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new TimeoutException(
          "node %s: still running after %d s".formatted(name, within.toSeconds()));
    }
    return process.exitValue();
  }

  @Override
  public String logTail() {
    try {
      List<String> lines = Files.readAllLines(log);
      return String.join(
          "\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
    } catch (IOException e) {
      return "(no log: " + e.getMessage() + ")";
    }
  }

  private String exitCode() throws InterruptedException {
    return process.waitFor(1, TimeUnit.SECONDS) ? String.valueOf(process.exitValue()) : "unknown";
  }

  private void signal(String signal) {
    if (!Signals.send(signal, List.of(process.toHandle()))) {
      throw new IllegalStateException("node %s: cannot send SIG%s".formatted(name, signal));
    }
  }

  private void readOutput(Path outLog, Predicate<String> isReadyLine, Consumer<String> listener) {
    try (var reader = process.inputReader(StandardCharsets.UTF_8);
        var copy = Files.newBufferedWriter(outLog)) {
      for (var line = reader.readLine(); line != null; line = reader.readLine()) {
        copy.write(line);
        copy.newLine();
        copy.flush();
        listener.accept(line);
        if (isReadyLine.test(line)) {
          ready.complete(line);
        }
      }
    } catch (IOException e) {
      // The stream closes when the JVM is killed.
    } finally {
      ready.completeExceptionally(new IllegalStateException("node " + name + ": output ended"));
    }
  }
}
