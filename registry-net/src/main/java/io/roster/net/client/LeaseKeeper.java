package io.roster.net.client;

import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.StateChanges;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gives an announcement or an election one lease after another, on a thread of its own. The leases
 * are not shared, because a lease that loses one name ends. Thread-safe.
 *
 * <p>Invariant: a live lease is closed only when its term has returned, even if the client closes.
 */
final class LeaseKeeper {
  /** Between two leases, so that failures do not spin and another candidate gets its turn. */
  static final Duration PAUSE = Duration.ofSeconds(1);

  private static final long EXIT_CHECK_MILLIS = 200;
  private static final Logger LOG = Loggers.of(LeaseKeeper.class);

  /** The use of one lease. {@link #stop} interrupts it. */
  interface Term {
    void run(Lease lease) throws InterruptedException;
  }

  /** Completes when the last lease is closed. */
  final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

  /** Signalled at each failure and at the stop. A term may use it for its own state too. */
  final StateChanges changes = new StateChanges();

  final RegistryCalls calls;
  private final String subject;
  private final Supplier<Lease> leases;
  private volatile @Nullable Thread thread;
  private volatile @Nullable RuntimeException failure;
  private final AtomicBoolean isStopping = new AtomicBoolean();

  LeaseKeeper(RegistryCalls calls, String subject, Supplier<Lease> leases) {
    this.calls = calls;
    this.subject = subject;
    this.leases = leases;
  }

  void start(Term term) {
    calls.track(this, this::stop);
    Thread.ofVirtual().name("roster-" + subject).start(() -> run(term));
  }

  private void run(Term term) {
    thread = Thread.currentThread();
    try {
      while (!isStopping()) {
        try {
          runOnce(term);
          if (!isStopping()) {
            Thread.sleep(PAUSE);
          }
        } catch (InterruptedException e) {
          // Only stop ends the loop: a leader's code can pass this thread to anybody.
        }
      }
    } finally {
      calls.forget(this);
      stopped.complete(true);
    }
  }

  private void runOnce(Term term) throws InterruptedException {
    try (Lease lease = leases.get()) {
      term.run(lease);
      if (!lease.isAlive()) {
        onFailure(new IllegalStateException(lease.ended().join()));
      }
    } catch (IllegalStateException | IllegalArgumentException e) {
      onFailure(e);
    }
  }

  /** Logs a failure, unless it repeats the last. */
  void onFailure(RuntimeException next) {
    RuntimeException last = failure;
    if (!isStopping() && (last == null || !last.toString().equals(next.toString()))) {
      LOG.warn("{} tries again: {}", subject, next.getMessage());
    }
    failure = next;
    changes.signal();
  }

  void onSuccess() {
    failure = null;
  }

  /** Throws if the last attempt failed for a reason that waiting does not remove. */
  void checkNotRefused() {
    RuntimeException last = failure;
    if (last instanceof IllegalArgumentException || last instanceof RegistryCalls.Forbidden) {
      throw new IllegalStateException(last.getMessage(), last);
    }
  }

  boolean isStopping() {
    return isStopping.get();
  }

  /** Interrupts the term once, and returns {@link #stopped}. */
  CompletableFuture<?> stop() {
    if (!isStopping.getAndSet(true)) {
      changes.signal();
      Thread running = thread;
      if (running != null && !running.equals(Thread.currentThread())) {
        running.interrupt();
      }
    }
    return stopped;
  }

  /** Stops, and waits unless the stop needs the calling thread. An interrupt shortens the wait. */
  void close() {
    var unused = stop();
    if (Thread.currentThread().equals(thread) || calls.isOnIoThread()) {
      return;
    }
    var done = new CountDownLatch(1);
    var unusedFuture = stopped.thenRun(done::countDown);
    try {
      while (!done.await(EXIT_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
        if (isExitingJvm()) {
          return;
        }
      }
    } catch (InterruptedException e) {
      RegistryCalls.awaitClose(stopped);
      Thread.currentThread().interrupt();
    }
  }

  /**
   * A term that calls {@code System.exit} never returns. A shutdown hook that waited for it would
   * keep the JVM alive, and the lease renewed, for good.
   */
  private boolean isExitingJvm() {
    Thread running = thread;
    return running != null
        && Arrays.stream(running.getStackTrace())
            .anyMatch(
                frame ->
                    frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
  }
}
