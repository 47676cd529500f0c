package io.roster.net.wire;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.core.identity.Pid;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a program outside the cluster asks of the registry. All but Open and the polls can be
 * repeated.
 */
public sealed interface RegistryRequest {

  /**
   * Starts a lease. Replies {@code Opened}.
   *
   * @param label tells operators who holds the lease, or is empty
   */
  record Open(long ttlMillis, String label) implements RegistryRequest {
    /** Outlasts the failure of a node, also without the last second that an election gives up. */
    public static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

    public static final int LABEL_CHARS_MAX = 128;

    /** Throws {@link IllegalArgumentException} for a label that is too long or not printable. */
    public Open {
      int length = label.codePointCount(0, label.length());
      checkArgument(
          length <= LABEL_CHARS_MAX,
          "expected a label of at most %s characters, got: %s",
          LABEL_CHARS_MAX,
          length);
      checkArgument(
          label
              .codePoints()
              .noneMatch(
                  it -> Character.isISOControl(it) || Character.getType(it) == Character.SURROGATE),
          "expected a label without control characters and lone surrogates");
    }

    public Open(long ttlMillis) {
      this(ttlMillis, "");
    }
  }

  /**
   * Lists a group of the default scope, in order. Replies {@code Members}. A client of version 9
   * sends only the name, and a node of that version ignores the rest.
   *
   * @param takesParts whether the reply may end early, so that the client asks again
   * @param after the last member of the previous part
   */
  record Group(String name, boolean takesParts, Optional<Pid> after) implements RegistryRequest {}

  /**
   * A lookup that sees every confirmed change. Replies {@code Found}. A node without voters replies
   * INVALID.
   */
  record FindCurrent(String name) implements RegistryRequest {}

  /** Reads the next part of the snapshot of a watch, which has this number on its connection. */
  record Poll(long watch, String prefix, boolean isFirst, AfterSnapshot then)
      implements RegistryRequest {}

  /** How a watch continues after its snapshot. */
  enum AfterSnapshot {
    /** Invalid. It keeps the numbers of the other constants on the wire. */
    RESERVED,
    END,
    /** Its changes go to {@link PollAll}. */
    FOLLOW
  }

  /** Waits for changes of the followed watches of a connection. Replies {@code OfWatches}. */
  record PollAll(long session) implements RegistryRequest {}

  record Unwatch(long watch) implements RegistryRequest {}

  /** Any node forwards it to the lease. */
  sealed interface OfLease extends RegistryRequest {
    /** The id, which is a secret: it authorizes the request. */
    String lease();
  }

  /** Restarts the time to live. Replies {@code Done}. */
  record Renew(String lease) implements OfLease {
    /** A busy node may hold a renewal for so long, to confirm it together with others. */
    public static final Duration HOLD = Duration.ofMillis(25);
  }

  /** A {@link Renew} for each lease. Replies {@code Renewed}. */
  record RenewAll(List<String> leases) implements RegistryRequest {
    public static final int LEASES_MAX = 512;

    public RenewAll {
      checkArgument(
          !leases.isEmpty() && leases.size() <= LEASES_MAX,
          "expected 1 to %s leases, got: %s",
          LEASES_MAX,
          leases.size());
    }
  }

  /**
   * Asks the receiver itself about lone grants. Replies {@code Done} if all nodes have them, or
   * else {@code Lacks} or {@code Pending}.
   */
  record Audit(String lease, List<Held> names) implements OfLease {
    public static final int NAMES_MAX = 256;

    public Audit {
      checkArgument(
          names.size() <= NAMES_MAX, "expected at most %s names, got: %s", NAMES_MAX, names.size());
    }
  }

  record Held(String name, boolean isLock) {}

  /** Ends the lease. Replies {@code Done}. */
  record Revoke(String lease) implements OfLease {}

  /** Changes what a lease owns. */
  sealed interface Change extends OfLease {
    String name();

    boolean isLock();

    /**
     * A holder raises it after a request without a reply. The lease then refuses lower ones, so a
     * delayed copy cannot undo a later request. It may always be zero.
     */
    long generation();

    default Held held() {
      return new Held(name(), isLock());
    }
  }

  /**
   * Replies {@code Granted}, or {@code Taken} after the wait.
   *
   * @param keepsPlace the sender repeats it after the wait, and nobody may overtake that repeat
   * @param isOutOfTurn between nodes: it is another waiter's turn, so a free name counts as taken
   */
  record Acquire(
      String lease,
      String name,
      boolean isLock,
      Map<String, String> metadata,
      long waitMillis,
      long generation,
      boolean keepsPlace,
      boolean isOutOfTurn)
      implements Change {
    /** This wait implies {@code keepsPlace}, which an HTTP request has no other way to set. */
    public static final long KEEPS_PLACE_MILLIS = 10_000;

    public Acquire {
      keepsPlace |= waitMillis == KEEPS_PLACE_MILLIS;
    }

    public Acquire(
        String lease,
        String name,
        boolean isLock,
        Map<String, String> metadata,
        long waitMillis,
        long generation) {
      this(lease, name, isLock, metadata, waitMillis, generation, false, false);
    }

    public Acquire outOfTurn() {
      return new Acquire(lease, name, isLock, metadata, 0, generation, false, true);
    }
  }

  /** Replies {@code Done}, also if the lease does not own the name. */
  record Release(String lease, String name, boolean isLock, long generation) implements Change {}
}
