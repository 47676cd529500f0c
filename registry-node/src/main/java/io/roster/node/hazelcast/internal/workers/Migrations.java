package io.roster.node.hazelcast.internal.workers;

import com.hazelcast.partition.MigrationListener;
import com.hazelcast.partition.MigrationState;
import com.hazelcast.partition.ReplicaMigrationEvent;
import io.roster.core.time.Ticker;
import java.time.Duration;
import java.util.function.IntConsumer;

/** Tracks whether Hazelcast is copying partitions between any members. Thread-safe. */
public final class Migrations implements MigrationListener {

  /** A master that fails does not report the end of its migrations. */
  private static final long SILENCE_NANOS = Duration.ofSeconds(1).toNanos();

  private final Ticker ticker;
  private volatile long untilNanos;
  private volatile IntConsumer completed = _ -> {};
  private volatile Runnable failed = () -> {};

  Migrations(Ticker ticker) {
    this.ticker = ticker;
    this.untilNanos = ticker.nowNanos();
  }

  public void onCompleted(IntConsumer listener) {
    completed = listener;
  }

  public void onFailed(Runnable listener) {
    failed = listener;
  }

  boolean areRunning() {
    return ticker.nowNanos() - untilNanos < 0;
  }

  @Override
  public void migrationStarted(MigrationState state) {
    untilNanos = ticker.nowNanos() + SILENCE_NANOS;
  }

  @Override
  public void replicaMigrationCompleted(ReplicaMigrationEvent event) {
    completed.accept(event.getPartitionId());
    untilNanos = ticker.nowNanos() + SILENCE_NANOS;
  }

  @Override
  public void replicaMigrationFailed(ReplicaMigrationEvent event) {
    // A failure does not count as progress, or repeated failures would delay workers.
    failed.run();
  }

  @Override
  public void migrationFinished(MigrationState state) {
    untilNanos = ticker.nowNanos();
  }
}
