package io.roster.node.fleet.internal.host.process;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import io.roster.core.identity.Pid;
import io.roster.core.internal.process.HostedProcess;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The processes that the start of a worker has begun. In a move, those that are still linked end
 * with the old process, because its successor begins them again. Thread-safe.
 */
final class StartChildren {
  private final ProcessSystem system;
  private final HostedProcess parent;

  // Guarded by this.
  private final List<Pid> begun = new ArrayList<>(1);
  private @Nullable List<Pid> linked;

  StartChildren(ProcessSystem system, HostedProcess parent) {
    this.system = system;
    this.parent = parent;
  }

  synchronized void add(Pid child) {
    begun.add(child);
  }

  /** Stops them newest first, and waits for each. Runs in the parent. */
  void stop(Duration timeout) {
    for (Pid child : unlink().reversed()) {
      var _ = system.stop(child, ExitReason.shutdown(), timeout);
    }
  }

  /** Sends them the exit signal of their link early, and waits for all. Runs in the parent. */
  void signalAndAwait(ExitReason reason, Duration timeout) {
    var spent = Stopwatch.createStarted();
    List<Pid> children = unlink();
    children.forEach(child -> system.exit(child, reason));
    for (Pid child : children) {
      var _ =
          system.awaitExit(child, Comparators.max(Duration.ZERO, timeout.minus(spent.elapsed())));
    }
  }

  void kill() {
    unlink().forEach(child -> system.exit(child, ExitReason.killed()));
  }

  /** Their exits must not end the parent with another reason than its move. */
  private synchronized List<Pid> unlink() {
    if (linked == null) {
      linked = begun.stream().filter(parent::unlink).toList();
    }
    return linked;
  }
}
