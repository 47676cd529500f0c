package io.roster.node.fleet.internal.shard;

import io.roster.core.identity.ProcessName;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Chooses the workers that begin nothing new between two pauses of a shard on a leaving node.
 * Thread-safe.
 *
 * <p>A shard moves only when none of its handlers runs, so slow workers have to wait for each
 * other. The others continue, or their callers would wait as long as the slowest handler.
 */
final class Stragglers {

  /**
   * A handler may wait for a held worker in a way that the node cannot see. So all workers get a
   * turn before a call with the default timeout fails, and then ever more rarely.
   */
  private static final long PATIENCE_NANOS = Duration.ofSeconds(4).toNanos();

  /** The workers that have outlasted a pause. */
  private final Set<ProcessName> slow = new HashSet<>();

  /** The workers that have run between two pauses. */
  private final Set<ProcessName> tried = new HashSet<>();

  /** Set when a tried worker proves slow. Calls to ever new ids would keep the shard busy. */
  private boolean holdsUntried;

  private long patienceNanos = PATIENCE_NANOS;
  private long sinceNanos;

  Stragglers(long nowNanos) {
    sinceNanos = nowNanos;
  }

  /** A pause has ended while these workers were busy. */
  synchronized void onPauseEnded(List<ProcessName> busy, long nowNanos) {
    holdsUntried |= busy.stream().anyMatch(tried::contains);
    slow.addAll(busy);
    if (nowNanos - sinceNanos >= patienceNanos) {
      sinceNanos = nowNanos;
      patienceNanos *= 4;
      slow.clear();
      holdsUntried = false;
    }
  }

  /** Whether a worker that has work may begin it. */
  synchronized boolean admit(ProcessName worker) {
    if (slow.contains(worker) || (holdsUntried && !tried.contains(worker))) {
      return false;
    }
    tried.add(worker);
    return true;
  }
}
