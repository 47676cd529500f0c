package io.roster.node.fleet.internal.host.storage;

import io.roster.node.fleet.internal.store.Database;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out each second whether the database has lost writes. Confined to the part. */
final class GoneBackWatch {

  private static final Logger LOG = LoggerFactory.getLogger(GoneBackWatch.class);
  private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  private final Database database;
  private final StoreLanes store;
  private final Runnable onGoneBack;
  private CompletableFuture<Boolean> check = CompletableFuture.completedFuture(true);
  private Optional<Instant> known;
  private long checkNanos;

  GoneBackWatch(Database database, StoreLanes store, Runnable onGoneBack, long nowNanos) {
    this.database = database;
    this.store = store;
    this.onGoneBack = onGoneBack;
    known = database.goneBack();
    checkNanos = nowNanos;
  }

  void tick(long nowNanos) {
    Optional<Instant> last = database.goneBack();
    if (!last.equals(known)) {
      known = last;
      LOG.warn(
          "the store at {} has gone back, as after a restore or a failover to a lagging standby:"
              + " its latest writes are lost, and all workers reload their states",
          database.location());
      onGoneBack.run();
    }
    // The lane delays the attempt after a failure.
    if (check.isCompletedExceptionally()
        || (check.isDone() && nowNanos - checkNanos >= INTERVAL_NANOS)) {
      checkNanos = nowNanos;
      check =
          store.check(
              _ -> {
                database.verify();
                return true;
              });
    }
  }
}
