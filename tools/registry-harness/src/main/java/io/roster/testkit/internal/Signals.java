package io.roster.testkit.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Sends the signals that the JDK lacks. */
public final class Signals {

  private static final int WAIT_SECONDS = 120;

  private Signals() {}

  /** Stops a process and its children, and returns them with the parent first. */
  public static List<ProcessHandle> stopWithChildren(ProcessHandle parent) {
    var all = new ArrayList<>(List.of(parent));
    send("STOP", all);
    // A fork that has begun goes on after the signal, and its child would not be listed yet.
    awaitStopped(parent);
    all.addAll(parent.children().toList());
    send("STOP", all);
    return all;
  }

  /** Skips the processes that have ended. Returns false if none is left, or one did not get it. */
  public static boolean send(String signal, List<ProcessHandle> processes) {
    String pids =
        processes.stream()
            .filter(ProcessHandle::isAlive)
            .map(it -> " " + it.pid())
            .collect(Collectors.joining());
    try {
      // The shell's own kill, because a minimal system has no such program.
      Process kill = new ProcessBuilder("sh", "-c", "kill -" + signal + pids).start();
      return kill.onExit().join().exitValue() == 0;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot send SIG" + signal + ": " + e.getMessage(), e);
    }
  }

  private static void awaitStopped(ProcessHandle process) {
    long begun = System.nanoTime();
    while (process.isAlive() && isRunning(process)) {
      if (System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(WAIT_SECONDS)) {
        throw new IllegalStateException("expected process " + process.pid() + " to stop");
      }
      LockSupport.parkNanos(1_000_000);
    }
  }

  /** False if the system has no {@code /proc}. */
  private static boolean isRunning(ProcessHandle process) {
    try {
      String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
      return "RSD".indexOf(stat.charAt(stat.lastIndexOf(')') + 2)) >= 0;
    } catch (IOException _) {
      return false;
    }
  }
}
