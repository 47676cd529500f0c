package io.roster.node.internal;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import io.roster.core.identity.Pid;
import io.roster.core.internal.log.Loggers;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessInfo;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Stops the top-level processes of a leaving node, newest first, each with its supervision tree.
 * Near the deadline, the rest stop together, so that a busy one costs no other its cleanup. Skips
 * the calling process and those that wait for it to start, because waiting for them would deadlock.
 * Closing the process system kills the remaining ones.
 */
final class OrderlyStop {

  private static final Logger LOG = Loggers.of(OrderlyStop.class);

  private OrderlyStop() {}

  /** The part of {@code timeout} that a step may use if others follow it. */
  static Duration mostOf(Duration timeout) {
    return timeout.minus(timeout.dividedBy(5));
  }

  /** Blocks for at most {@code timeout} in total. */
  static void stopRoots(ProcessSystem system, Duration timeout, Predicate<Pid> isSpared) {
    var reason = new ExitReason.NodeLeaving(system.node().name());
    var spent = Stopwatch.createStarted();
    UnaryOperator<Duration> restOf =
        limit -> Comparators.max(Duration.ZERO, limit.minus(spent.elapsed()));
    Set<Pid> callers = callers(system);
    var late = new ArrayList<Pid>();
    for (Pid root : roots(system)) {
      if (!isSpared.test(root)
          && !callers.contains(root)
          && system.info(root).isPresent() // a stop would follow it if it has moved
          && system.stop(root, reason, restOf.apply(mostOf(timeout))).isEmpty()) {
        late.add(root);
      }
    }
    late.removeIf(root -> system.awaitExit(root, restOf.apply(timeout)).isPresent());
    if (!late.isEmpty()) {
      LOG.warn(
          "{}: process {} has not stopped within {} s; {} in all are killed",
          system.node(),
          late.getFirst(),
          timeout.toSeconds(),
          late.size());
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
