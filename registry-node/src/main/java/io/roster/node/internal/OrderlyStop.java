package io.roster.node.internal;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessInfo;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
    for (Pid root : roots(system)) {
      if (spared.contains(root)) {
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

  private static List<Pid> roots(ProcessSystem system) {
    Pid self = system.self();
    return system.processes().stream()
        .map(system::info)
        .flatMap(Optional::stream)
        .filter(info -> info.ancestors().isEmpty())
        .map(ProcessInfo::pid)
        .filter(root -> !root.equals(self) && !system.isAwaitedBy(root))
        .sorted(Comparator.reverseOrder())
        .toList();
  }
}
