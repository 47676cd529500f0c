package io.roster.net.client;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.base.Stopwatch;
import io.roster.core.internal.log.Loggers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a global name registered until it is closed or the JVM exits. Thread-safe.
 *
 * <p>It waits for the cluster and for another owner of the name. After any loss, it registers the
 * name again with the latest metadata. It logs failures, and keeps trying.
 */
public final class Announcement implements AutoCloseable {
  private static final Logger LOG = Loggers.of(Announcement.class);

  /** The least pause between attempts that find another owner, whom a watch may not show. */
  private static final Duration TAKEN_RETRY = Duration.ofMillis(250);

  private record Registered(Lease lease, Map<String, String> metadata) {}

  private final LeaseKeeper keeper;
  private final ExitClosers atExit;
  private final String name;
  private final Duration timeToLive;
  private final BlockingQueue<Boolean> wakeUp = new ArrayBlockingQueue<>(1);
  private volatile Map<String, String> latest;
  private volatile @Nullable Registered registered;

  /** While a request is on its way, the nodes may have other metadata than {@link #registered}. */
  private volatile boolean isSending;

  // Confined to the keeper's thread.

  /** Runs while the attempts find another owner. */
  private final Stopwatch taken = Stopwatch.createUnstarted();

  private boolean hasWarned;

  /**
   * Follows the name while it has another owner. A wait on the node would be granted with the
   * metadata from its start.
   */
  private @Nullable LiveNames owner;

  Announcement(
      LeaseKeeper keeper,
      ExitClosers atExit,
      String name,
      Map<String, String> metadata,
      Duration timeToLive) {
    this.keeper = keeper;
    this.atExit = atExit;
    this.name = name;
    this.timeToLive = timeToLive;
    latest = metadata;
  }

  /**
   * Replaces the metadata without releasing the name. Does not wait, and updates in quick
   * succession may be merged into the last.
   *
   * @throws IllegalStateException if the announcement has ended
   */
  public void update(Map<String, String> metadata) {
    checkState(!keeper.isStopping(), "announcement %s: it has ended", name);
    latest = EarlyChecks.metadata(metadata);
    keeper.changes.signal(); // it may undo an update that has failed
    wakeUp.offer(true);
  }

  /**
   * Keeps the name while the JVM exits, for a framework that closes this at a time of its choice.
   *
   * @hidden Internal: only Roster calls it.
   */
  public void keepAtExit() {
    atExit.remove(keeper);
  }

  /** Whether this program owns the name, as far as it knows. */
  public boolean isRegistered() {
    Registered now = registered;
    return now != null && !keeper.isStopping() && now.lease.isAlive();
  }

  /**
   * Waits until the name is registered with the latest metadata.
   *
   * @return false after the timeout, or if the announcement has ended
   * @throws IllegalStateException if a node refused the last attempt, for example because clients
   *     may not own the name
   */
  public boolean awaitRegistered(Duration timeout) throws InterruptedException {
    return keeper.changes.await(this::isUpToDate, this::isHopeless, timeout);
  }

  private boolean isUpToDate() {
    if (isSending) {
      return false;
    }
    Registered now = registered;
    return now != null && now.metadata.equals(latest) && isRegistered();
  }

  private boolean isHopeless() {
    if (keeper.isStopping()) {
      return true;
    }
    keeper.checkNotRefused();
    return false;
  }

  /** Returns when the lease has ended. */
  void keepRegistered(Lease lease) throws InterruptedException {
    var unused = lease.ended().thenRun(() -> wakeUp.offer(true));
    try {
      while (lease.isAlive() && !keeper.isStopping()) {
        if (isUpToDate()) {
          wakeUp.take();
        } else {
          register(lease);
        }
      }
    } finally {
      stopFollowing();
    }
  }

  private void register(Lease lease) throws InterruptedException {
    var sent = new AtomicReference<>(latest);
    isSending = true;
    try {
      boolean isGranted =
          lease.register(name, () -> sent.updateAndGet(previous -> latest), Duration.ZERO);
      keeper.onSuccess();
      if (isGranted) {
        registered = new Registered(lease, sent.get());
        taken.reset();
        hasWarned = false;
        stopFollowing();
      }
      isSending = false;
      keeper.changes.signal();
      if (!isGranted) {
        awaitRelease(lease);
      }
    } catch (IllegalStateException | IllegalArgumentException e) {
      isSending = false;
      keeper.changes.signal();
      // A refused update must not cost the name, so the lease goes on.
      if (lease.isAlive()) {
        keeper.onFailure(e);
        Thread.sleep(LeaseKeeper.PAUSE);
      }
    }
  }

  private void awaitRelease(Lease lease) throws InterruptedException {
    if (!taken.isRunning()) {
      taken.start();
    }
    if (owner == null) {
      owner = new LiveNames(keeper.calls, name, unused -> wakeUp.offer(true));
    }
    LiveNames names = owner;
    Thread.sleep(TAKEN_RETRY);
    long nanos = nanosUntilWarning();
    while (names.isCurrent() && names.get(name).isPresent() && lease.isAlive()) {
      var unused = wakeUp.poll(nanos, TimeUnit.NANOSECONDS);
      nanos = nanosUntilWarning();
    }
  }

  /** Warns once, when the name of a crashed predecessor would long have expired. */
  private long nanosUntilWarning() {
    long nanos = timeToLive.multipliedBy(2).minus(taken.elapsed()).toNanos();
    if (nanos <= 0 && !hasWarned) {
      hasWarned = true;
      LOG.warn("announcement {} keeps waiting: the name has another owner", name);
    }
    return hasWarned ? Long.MAX_VALUE : nanos;
  }

  private void stopFollowing() {
    if (owner != null) {
      owner.close();
      owner = null;
    }
  }

  /** Releases the name, and waits as {@link Lease#close} does. */
  @Override
  public void close() {
    keeper.close();
  }
}
