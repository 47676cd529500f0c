package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.time.HybridClock;
import io.roster.node.fleet.internal.protocol.WorkerSetup;
import io.roster.node.fleet.internal.record.Epoch;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The epochs of one start of a node. Their numbers follow the time, so that one that was lost with
 * its record is not used again. Thread-safe.
 */
final class Epochs implements WorkerSetup.Epochs {

  private final NodeId node;
  private final HybridClock clock = HybridClock.system();
  private final AtomicLong attempts = new AtomicLong();

  Epochs(NodeId node) {
    this.node = node;
  }

  @Override
  public Epoch next(Optional<Epoch> previous) {
    long above = previous.map(epoch -> epoch.number() + 1).orElse(1L);
    return new Epoch(Math.max(above, clock.next()), node, attempts.incrementAndGet());
  }
}
