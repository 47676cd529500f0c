package io.roster.testkit.drill.mistakes;

import static java.util.Objects.requireNonNull;

import io.roster.net.client.Lease;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A thread has no {@code finally} between the lock of a lease and its unlock. One malformed payment
 * ends the thread. Its lease is still renewed, so no node gets the lock again.
 *
 * @see <a href="https://github.com/redisson/redisson/issues/3521">the report for Redisson</a>
 */
public final class UnreleasedLock {
  private static final String LOCK = "settlement";

  private UnreleasedLock() {}

  /** The payments of one node, and its lease. Used by one thread. */
  private static final class Payments {
    private static final int MALFORMED_EVERY = 10;

    private final RosterNode node;
    private @Nullable Lease lease;
    private long number;

    Payments(RosterNode node) {
      this.node = node;
    }

    OptionalLong lock() {
      try {
        if (lease == null || !lease.isAlive()) {
          lease = node.lease(Duration.ofSeconds(15));
        }
        return lease.lock(LOCK, Duration.ofSeconds(5));
      } catch (IllegalStateException e) {
        Work.report(e);
        return OptionalLong.empty();
      }
    }

    void settleNext(long token) {
      number++;
      if (number % MALFORMED_EVERY == 0) {
        throw new NumberFormatException("expected an amount in payment " + number + ", got: none");
      }
      Work.perform("payment " + number + " with token " + token);
    }

    void unlock() {
      Lease holder = requireNonNull(lease);
      try {
        holder.unlock(LOCK);
      } catch (IllegalStateException e) {
        Work.report(e);
        holder.close();
      }
    }
  }

  public static final class Faulty implements NodeModule {
    @Override
    public void start(RosterNode node) {
      Work.inBackground(LOCK, () -> settle(new Payments(node)));
    }

    private static void settle(Payments payments) throws InterruptedException {
      while (true) {
        OptionalLong token = payments.lock();
        if (token.isPresent()) {
          payments.settleNext(token.getAsLong());
          payments.unlock();
        }
        Work.pause();
      }
    }
  }

  public static final class Correct implements NodeModule {
    @Override
    public void start(RosterNode node) {
      Work.inBackground(LOCK, () -> settle(new Payments(node)));
    }

    private static void settle(Payments payments) throws InterruptedException {
      while (true) {
        OptionalLong token = payments.lock();
        if (token.isPresent()) {
          try {
            payments.settleNext(token.getAsLong());
          } catch (NumberFormatException e) {
            Work.report(e);
          } finally {
            payments.unlock();
          }
        }
        Work.pause();
      }
    }
  }
}
