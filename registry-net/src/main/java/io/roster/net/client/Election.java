package io.roster.net.client;

import static java.util.Objects.requireNonNull;

import io.roster.core.internal.holder.Holder;
import io.roster.core.internal.holder.ZombieWatch;
import io.roster.core.internal.log.Loggers;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A candidate that runs code while it leads, and campaigns until it is closed. Thread-safe.
 *
 * <p>The leader holds the lock of the election's name. It also owns that global name, where others
 * see and watch its metadata. Each term has a new lease and a higher token. It logs each term and
 * each failure.
 *
 * <p>A program that is paused can continue after another has taken over. Pass the token with every
 * write, and let the resource refuse lower ones.
 */
public final class Election implements AutoCloseable {
  /** The time that the code gets to return before its lease can expire. */
  static final Duration MARGIN = Duration.ofSeconds(1);

  private static final Logger LOG = Loggers.of(Election.class);
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  /** The work of a leader. */
  @FunctionalInterface
  public interface Leader {
    /**
     * Runs for one term, on a virtual thread. It is interrupted a second before the lease can
     * expire, when the lease has ended, and when the election is closed. Only when it returns or
     * throws does the candidate release the lock, and a second later it campaigns again.
     *
     * @param token the fencing token of the term
     */
    void lead(long token) throws Exception;
  }

  private final LeaseKeeper keeper;
  private final ZombieWatch zombies;
  private final String name;
  private final Map<String, String> metadata;
  private final Leader leader;
  private final Object interrupts = new Object();

  /** The lease of the running code, until it has to stop. Cleared under the lock above. */
  private volatile @Nullable Lease term;

  Election(
      LeaseKeeper keeper,
      ZombieWatch zombies,
      String name,
      Map<String, String> metadata,
      Leader leader) {
    this.keeper = keeper;
    this.zombies = zombies;
    this.name = name;
    this.metadata = metadata;
    this.leader = requireNonNull(leader, "leader");
  }

  /** Whether the code runs and need not stop yet. */
  public boolean isLeader() {
    Lease lease = term;
    return lease != null && !keeper.isStopping() && lease.remaining().compareTo(MARGIN) > 0;
  }

  /** Waits for a term, and returns after it. */
  void campaign(Lease lease) {
    long token = lease.take(name, FOREVER).orElseThrow();
    for (Duration wait = MARGIN; !lease.register(name, () -> metadata, wait); wait = FOREVER) {
      LOG.warn("election {} has the lock, and waits for another owner of its name", name);
    }
    keeper.onSuccess();
    LOG.info("election {}: the term with the token {} begins", name, token);
    String reason = lead(lease, token);
    LOG.info("election {}: the term with the token {} has ended: {}", name, token, reason);
  }

  /** Returns why the term has ended. */
  private String lead(Lease lease, long token) {
    Thread thread = Thread.currentThread();
    Holder code = zombies.leader(name, token, leader);
    CompletableFuture<String> loss = lease.endsWithin(MARGIN);
    String outcome = "the leader's code returned";
    term = lease;
    try {
      var unused = loss.thenAccept(reason -> depose(lease, thread, code, reason));
      if (isLeader()) {
        leader.lead(token);
      }
    } catch (InterruptedException e) {
      outcome = "the leader's code was interrupted";
    } catch (Throwable thrown) {
      outcome = "the leader's code failed";
      LOG.warn("election {}: the leader's code failed", name, thrown);
    } finally {
      synchronized (interrupts) {
        term = null;
      }
      var unused = Thread.interrupted(); // must not reach the next term
      code.end();
    }
    return loss.getNow(keeper.isStopping() ? "the election was closed" : outcome);
  }

  private void depose(Lease lease, Thread thread, Holder code, String reason) {
    synchronized (interrupts) {
      if (lease.equals(term)) {
        term = null;
        code.lose(reason);
        thread.interrupt();
      }
    }
  }

  /**
   * Stops campaigning, interrupts the code, and waits until that has returned and the lock is
   * released. An interrupt cuts the wait to two seconds. The code itself may call this method,
   * which then returns at once. It does not wait for code that has called {@code System.exit},
   * whose lock expires.
   */
  @Override
  public void close() {
    keeper.close();
  }
}
