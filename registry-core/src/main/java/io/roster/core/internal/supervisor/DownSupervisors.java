package io.roster.core.internal.supervisor;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.helpers.MessageFormatter;

/** The supervisors of a node that have given up and have not been replaced. Thread-safe. */
public final class DownSupervisors {
  /** Further supervisors are only logged. */
  public static final int SUPERVISORS_MAX = 100;

  private static final int CHARS_MAX = 500;

  private record Down(Pid pid, int kind, String text) {}

  private final List<Down> down = new CopyOnWriteArrayList<>();

  private DownSupervisors() {}

  public static DownSupervisors of(ProcessSystem system) {
    return system.extension(DownSupervisors.class, DownSupervisors::new);
  }

  /** {@code kind} is equal for supervisors with the same settings and initial children. */
  public void add(DownChildren.Key child, int kind, Optional<ExitReason> exit) {
    if (down.size() < SUPERVISORS_MAX) {
      String why = exit.map(DownSupervisors::describe).orElse("failed to start");
      String text =
          "supervisor %s gave up on its child %s, which %s"
              .formatted(child.supervisor(), child.label(), why);
      down.add(
          new Down(
              child.supervisor(), kind, text.substring(0, Math.min(text.length(), CHARS_MAX))));
    }
  }

  /** The formatter survives a user's toString that throws. */
  private static String describe(ExitReason exit) {
    return exit instanceof ExitReason.Crashed crash
        ? "crashed: " + crash.summary()
        : MessageFormatter.format("exited with {}", exit).getMessage();
  }

  /** A supervisor restarts this child, or gives up in its turn. */
  public void onRestart(Pid child) {
    if (!down.isEmpty()) {
      down.removeIf(it -> it.pid.equals(child));
    }
  }

  /** Other code has started a supervisor. It replaces one of its kind. */
  public void onStarted(int kind) {
    for (Down former : List.copyOf(down)) {
      if (former.kind == kind && down.remove(former)) {
        return;
      }
    }
  }

  public List<String> descriptions() {
    return down.stream().map(Down::text).toList();
  }
}
