package io.roster.node.hazelcast.internal.workers;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.partition.MigrationListener;
import com.hazelcast.partition.MigrationState;
import com.hazelcast.partition.ReplicaMigrationEvent;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.Ticker;
import java.time.Duration;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Tracks whether Hazelcast is copying partitions between any members. Thread-safe. */
public final class Migrations implements MigrationListener {

  private static final Logger LOG = Loggers.of(Migrations.class);

  /** A master that fails does not report the end of its migrations. */
  private static final long SILENCE_NANOS = Duration.ofSeconds(1).toNanos();

  private final Ticker ticker;
  private volatile @Nullable HazelcastInstance instance;
  private volatile long untilNanos;
  private volatile IntConsumer completed = _ -> {};
  private volatile Runnable failed = () -> {};

  public Migrations(Ticker ticker) {
    this.ticker = ticker;
    this.untilNanos = ticker.nowNanos();
  }

  /** Listens to this member from now on. */
  public void use(@Nullable HazelcastInstance next) {
    instance = next;
    if (next != null) {
      // Adding a listener blocks until all members reply.
      Thread.ofPlatform().daemon().name("migrations").start(() -> listenTo(next));
    }
  }

  private void listenTo(HazelcastInstance member) {
    try {
      member.getPartitionService().addMigrationListener(this);
    } catch (HazelcastInstanceNotActiveException e) {
      // The listener is added again when the member restarts.
    } catch (RuntimeException e) {
      // The operations of a member that is being stopped can fail in any way.
      if (Objects.equals(instance, member)) {
        LOG.warn("cannot listen to the migrations of this Hazelcast member", e);
      }
    }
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
