package io.roster.node.fleet.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Comparators;
import io.roster.core.signal.ExitReason;
import io.roster.net.membership.Membership;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.internal.shard.Shard;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until the shards of a leaving node have moved or stopped. Thread-safe. */
final class ShardDrain {

  private static final Logger LOG = LoggerFactory.getLogger(ShardDrain.class);

  /** A node that stops ends its drain itself, if it has less time. */
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(30);

  /** Time to forward late messages for the old processes before the drain completes. */
  private static final Duration LINGER = Duration.ofMillis(300);

  private final ShardHost host;
  private final long timeoutNanos;

  // Guarded by this.
  private @Nullable CompletableFuture<DrainReport> requested;
  private boolean isFinal;

  // Confined to the part.
  private @Nullable CompletableFuture<DrainReport> running;
  private DrainReport before = new DrainReport(0, 0);
  private long deadlineNanos;

  private volatile DrainReport progress = new DrainReport(0, 0);

  ShardDrain(ShardHost host, Duration timeout) {
    this.host = host;
    timeoutNanos = TimeUnit.NANOSECONDS.convert(Comparators.max(timeout, TIMEOUT_MIN));
  }

  /** Idempotent. A final drain cannot be cancelled. */
  synchronized CompletableFuture<DrainReport> start(boolean isForGood) {
    isFinal |= isForGood;
    if (requested == null) {
      var result = new CompletableFuture<DrainReport>();
      requested = result;
      setLeaving(
          true,
          () -> {
            running = result;
            before = host.running.departures();
            deadlineNanos = host.nowNanos() + timeoutNanos;
          });
    }
    return requested.copy();
  }

  synchronized boolean isFinal() {
    return isFinal;
  }

  /** Returns false if the node is not drained. */
  synchronized boolean cancel() {
    if (isFinal) {
      throw new IllegalStateException(
          "expected a drained node, got: " + host.runtime.self + ", which is shutting down");
    }
    var result = requested;
    requested = null;
    if (result != null) {
      setLeaving(
          false,
          () -> {
            running = null;
            progress = new DrainReport(0, 0);
            result.cancel(false);
          });
    }
    return result != null;
  }

  private void setLeaving(boolean isLeaving, Runnable onPart) {
    Membership membership = host.runtime.ports.membership();
    host.execute(onPart);
    membership.updateMetadata(metadata -> metadata.withLeaving(isLeaving));
    host.execute(() -> host.onMember(membership.self()));
  }

  DrainReport progress() {
    return progress;
  }

  /** Runs on the part. */
  void timeOut() {
    deadlineNanos = host.nowNanos();
  }

  /** Runs on the part. */
  void tick() {
    var result = running;
    if (result == null) {
      return;
    }
    boolean isLate = host.nowNanos() - deadlineNanos >= 0;
    if (isLate) {
      int stuck = host.node.shards().stream().mapToInt(Shard::size).sum();
      LOG.warn("{}: could not move {} workers; they restart elsewhere", host.runtime.self, stuck);
      host.running.onShutDown(stuck);
      host.node.abandon(new ExitReason.NodeLeaving(host.runtime.self));
    }
    DrainReport now = host.running.departures();
    progress = new DrainReport(now.moved() - before.moved(), now.ended() - before.ended());
    // During an upgrade it has no shard, and its requests to the store would wait for the switch.
    if (isLate || host.node.isEmpty() || host.upgrading().isPresent()) {
      running = null;
      // A leaving node gives up the memory store next, and cannot read its workers after that.
      var saved = host.memory.map(MemoryHost::save).orElse(completedFuture(false));
      var _ =
          host.runtime.part.after(
              LINGER,
              () -> {
                var _ = saved.thenRun(() -> result.complete(progress));
              });
    }
  }
}
