package io.roster.node.fleet.internal.host.cluster;

import com.google.common.collect.Comparators;
import io.roster.core.internal.log.Loggers;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.DrainReport;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.host.job.Jobs;
import io.roster.node.fleet.internal.host.report.RunningWorkers;
import io.roster.node.fleet.internal.host.storage.StoreHost;
import io.roster.node.fleet.internal.shard.LocalShards;
import io.roster.node.fleet.internal.shard.ShardNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Waits until the jobs of a leaving node have ended, and its shards have moved or stopped.
 * Thread-safe.
 */
public final class ShardDrain {

  private static final Logger LOG = Loggers.of(ShardDrain.class);

  /** A node that stops ends its drain itself, if it has less time. */
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(30);

  /** Time to forward late messages for the old processes before the drain completes. */
  private static final Duration LINGER = Duration.ofMillis(300);

  private final LocalShards shards;
  private final ShardNode node;
  private final ShardLoop loop;
  private final MemberWatch members;
  private final RunningWorkers workers;
  private final StoreHost store;
  private final Jobs jobs;
  private final Duration timeout;

  // Guarded by this.
  private @Nullable CompletableFuture<DrainReport> requested;
  private boolean isFinal;

  // Confined to the part.
  private @Nullable CompletableFuture<DrainReport> running;
  private DrainReport before = new DrainReport(0, 0);
  private long deadlineNanos;

  private volatile DrainReport progress = new DrainReport(0, 0);

  public ShardDrain(
      LocalShards shards,
      ShardNode node,
      ShardLoop loop,
      MemberWatch members,
      RunningWorkers workers,
      StoreHost store,
      Jobs jobs,
      Duration timeout) {
    this.shards = shards;
    this.node = node;
    this.loop = loop;
    this.members = members;
    this.workers = workers;
    this.store = store;
    this.jobs = jobs;
    this.timeout = timeout;
  }

  /** Idempotent. A final drain cannot be cancelled. */
  public synchronized CompletableFuture<DrainReport> start(boolean isForGood) {
    isFinal |= isForGood;
    if (requested == null) {
      var result = new CompletableFuture<DrainReport>();
      requested = result;
      long timeoutNanos = TimeUnit.NANOSECONDS.convert(Comparators.max(timeout, TIMEOUT_MIN));
      loop.execute(
          () -> {
            running = result;
            jobs.drainWithin(timeout);
            before = workers.departures();
            deadlineNanos = loop.nowNanos() + timeoutNanos;
          });
      members.setLeaving(true);
    }
    return requested.copy();
  }

  public synchronized boolean isFinal() {
    return isFinal;
  }

  /** Returns false if the node is not drained. */
  public synchronized boolean cancel() {
    if (isFinal) {
      throw new IllegalStateException(
          "expected a drained node, got: " + loop.self().name() + ", which is shutting down");
    }
    var result = requested;
    requested = null;
    if (result != null) {
      loop.execute(
          () -> {
            running = null;
            jobs.undrain();
            progress = new DrainReport(0, 0);
            result.cancel(false);
          });
      members.setLeaving(false);
    }
    return result != null;
  }

  public DrainReport progress() {
    return progress;
  }

  public void timeOut() {
    loop.execute(() -> deadlineNanos = loop.nowNanos());
  }

  /** Runs on the part. */
  public void tick() {
    var result = running;
    if (result == null) {
      return;
    }
    boolean isLate = loop.nowNanos() - deadlineNanos >= 0;
    if (isLate) {
      int stuck = shards.workerCount();
      LOG.warn("{}: could not move {} workers; they restart elsewhere", loop.self().name(), stuck);
      workers.onShutDown(stuck);
      node.abandon(Ending.of(new ExitReason.NodeLeaving(loop.self().name())));
    }
    DrainReport now = workers.departures();
    progress = new DrainReport(now.moved() - before.moved(), now.ended() - before.ended());
    // A node that is joining has no shard, and its requests to the store may wait for long.
    if (isLate || (node.isEmpty() && !jobs.areAwaited()) || store.isJoining()) {
      running = null;
      // A leaving node gives up the memory store next, and cannot read its workers after that.
      var saved = store.save();
      var _ =
          loop.part()
              .after(
                  LINGER,
                  () -> {
                    var _ = saved.thenRun(() -> result.complete(progress));
                  });
    }
  }
}
