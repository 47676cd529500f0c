package io.roster.node.internal;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessInfo;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the top-level processes of a leaving node, newest first, each with its supervision tree.
 * Skips the calling process and those that wait for it to start, because waiting for them would
 * deadlock. Closing the process system kills the remaining ones.
 */
final class OrderlyStop {

  private static final Logger LOG = LoggerFactory.getLogger(OrderlyStop.class);

  private OrderlyStop() {}

  /** Blocks for at most {@code timeout} in total. */
  static void stopRoots(ProcessSystem system, Duration timeout, Set<Pid> spared) {
    var reason = new ExitReason.NodeLeaving(system.node().name());
    long deadline = System.nanoTime() + timeout.toNanos();
    Set<Pid> callers = callers(system);
    for (Pid root : roots(system)) {
      if (spared.contains(root) || callers.contains(root)) {
        continue;
      }
      var rest = Duration.ofNanos(deadline - System.nanoTime());
      if (!rest.isPositive() || system.stop(root, reason, rest).isEmpty()) {
        LOG.warn(
            "{}: process {} has not stopped within {} s", system.node(), root, timeout.toSeconds());
        return;
      }
    }
  }

  /** The top-level processes that are the caller or wait for it to start. */
  static Set<Pid> callers(ProcessSystem system) {
    return system.current().map(ProcessContext::pid).stream()
        .flatMap(
            self ->
                roots(system).stream()
                    .filter(root -> root.equals(self) || system.isAwaitedBy(root)))
        .collect(Collectors.toSet());
  }

  private static List<Pid> roots(ProcessSystem system) {
    return system.processes().stream()
        .map(system::info)
        .flatMap(Optional::stream)
        .filter(info -> info.ancestors().isEmpty())
        .map(ProcessInfo::pid)
        .sorted(Comparator.reverseOrder())
        .toList();
  }
}
