package io.roster.testkit.cluster;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Child processes that do not outlive this JVM. Thread-safe.
 *
 * <p>{@link #close} or a shutdown hook kills them. If this JVM is killed, a small shell sees its
 * input close and kills them, if the system has one.
 */
public final class ChildProcesses implements AutoCloseable {

  /*
   * The shell keeps its own list of pids. A pid is removed when its process exits, so that the
   * shell cannot kill an unrelated process that reuses it.
   */
  private static final String REAPER =
      """
      trap '' INT TERM HUP
      pids=' '
      while read -r sign pid; do
        case $sign in
          +) pids="$pids$pid " ;;
          -) pids="${pids%% $pid *} ${pids#* $pid }" ;;
        esac
      done
      [ "$pids" = ' ' ] || kill -9 $pids 2>/dev/null
      """;

  private static final long EXIT_TIMEOUT_SECONDS = 10;

  private final Set<Process> running = ConcurrentHashMap.newKeySet();
  private final OutputStream reaper;
  private final Thread hook;

  private ChildProcesses(OutputStream reaper) {
    this.reaper = reaper;
    this.hook = new Thread(this::killAll, "end-children");
  }

  public static ChildProcesses open() {
    var children = new ChildProcesses(startReaper());
    Runtime.getRuntime().addShutdownHook(children.hook);
    return children;
  }

  private static OutputStream startReaper() {
    try {
      var reaper = new ProcessBuilder("sh", "-c", REAPER);
      reaper.redirectOutput(ProcessBuilder.Redirect.DISCARD);
      reaper.redirectError(ProcessBuilder.Redirect.DISCARD);
      // A shell on Windows has pids of its own.
      return File.separatorChar == '/'
          ? reaper.start().getOutputStream()
          : OutputStream.nullOutputStream();
    } catch (IOException _) {
      return OutputStream.nullOutputStream();
    }
  }

  public Process start(ProcessBuilder builder) throws IOException {
    var process = builder.start();
    running.add(process);
    notifyReaper('+', process);
    var _ =
        process
            .onExit()
            .thenAccept(
                ended -> {
                  running.remove(ended);
                  notifyReaper('-', ended);
                });
    return process;
  }

  /** Kills all processes and waits for them to exit. */
  @Override
  public void close() {
    killAll();
    try (reaper) {
      for (var process : running) {
        var _ = process.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      // The reaper has exited already.
    }
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is already shutting down.
    }
  }

  private void killAll() {
    running.forEach(Process::destroyForcibly);
  }

  private void notifyReaper(char sign, Process process) {
    synchronized (reaper) {
      try {
        reaper.write((sign + " " + process.pid() + "\n").getBytes(StandardCharsets.US_ASCII));
        reaper.flush();
      } catch (IOException e) {
        // The reaper has exited. The hook and close() still kill the process.
      }
    }
  }
}
