package io.roster.node;

import io.roster.core.identity.Pid;
import io.roster.core.machine.Part;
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
 * Stops the processes of a leaving node the way supervisors do: those that nobody of this node
 * started, the latest first, each with its whole tree and time to put its things in order. What
 * does not stop in time is killed when the system closes; so is the process that has the node
 * leave, and who waits for that one to start, for they could not stop before. Stateless.
 */
final class OrderlyStop {

  private static final Logger LOG = LoggerFactory.getLogger(OrderlyStop.class);

  private OrderlyStop() {}

  /** Stops them except the {@code spared}, all together within {@code patience}. Blocks. */
  static void stopRoots(ProcessSystem system, Duration patience, Set<Pid> spared) {
    var reason = new ExitReason.NodeLeaving(system.node().name());
    long deadline = System.nanoTime() + patience.toNanos();
    for (Pid root : roots(system)) {
      if (spared.contains(root)) {
        continue;
      }
      var rest = Duration.ofNanos(deadline - System.nanoTime());
      if (!rest.isPositive() || system.stop(root, reason, rest).isEmpty()) {
        LOG.warn(
            "{}: process {} has not stopped within {} s",
            system.node(),
            root,
            patience.toSeconds());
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
        .filter(root -> !root.equals(Part.supervisor(system)))
        .filter(root -> !root.equals(self) && !system.isAwaitedBy(root))
        .sorted(Comparator.reverseOrder())
        .toList();
  }
}
