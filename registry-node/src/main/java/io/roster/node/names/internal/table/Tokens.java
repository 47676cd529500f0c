package io.roster.node.names.internal.table;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.HybridClock;
import io.roster.core.time.Ticker;
import io.roster.net.internal.SplitMix;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * Chooses the fencing tokens that one node grants. Confined to the names thread, except for {@link
 * #slot} and {@link #highest}.
 *
 * <p>The sides of a split cannot consult each other, so each node has numbers of its own: those
 * whose last two digits are its <em>slot</em>. Peers state their slots, and of two with the same
 * slot the one that started later moves.
 *
 * <p>A token is about the time in microseconds, so that it grows even if all else is lost. It also
 * exceeds each token of its name that this node has seen, and the <em>floor</em>, which comes from
 * the peers and from the data directory. So a clock that is behind lowers no token.
 *
 * <p>With voters, the log counts the tokens, and each node only tells it the {@link #highest}.
 */
public final class Tokens {
  /**
   * More slots would serve more nodes, but a node can grant one name only 1,000,000 / {@code SLOTS}
   * times a second.
   */
  public static final int SLOTS = 100;

  /** JSON readers round higher numbers. Only a broken clock gives one, which must not spread. */
  public static final long MAX = (1L << 53) - 1;

  /**
   * A lease keeps its token through failovers, each of which raises the epoch by a step or two. An
   * epoch that is this far above the token has passed another grant.
   */
  public static final long FAILOVER_STEPS = 500;

  /** How far a burst of grants may take tokens ahead of the clock. A restart takes longer. */
  private static final long LEAD_NANOS_MAX = 250_000_000;

  /** The highest token of the names with each hash. One for all names would limit their rate. */
  private final long[] byHash = new long[1_024];

  /** For each hash, when the clock will have passed the numbers that this node has used up. */
  private final long[] usedUntilNanos = new long[byHash.length];

  /** For each slot, the count of statements when a peer last stated it. */
  private final long[] stated = new long[SLOTS];

  private Ticker ticker = () -> 0;
  private long statements;
  private long floor;
  private long floorNanos;
  private volatile long highest;
  private volatile int slot;

  /** What a node tells its peers, and keeps in its data directory. */
  public record Mark(int slot, long highest) {
    public Mark {
      if (slot < 0 || slot >= SLOTS || highest < 0 || highest > MAX) {
        throw new IllegalArgumentException(
            "expected a slot below %d and a token up to %d, got: %d and %d"
                .formatted(SLOTS, MAX, slot, highest));
      }
    }
  }

  /** The first slot follows from the name, so that a restart usually keeps it. */
  public void begin(NodeId self) {
    slot = Math.floorMod(SplitMix.next(self.name().value().hashCode()), SLOTS);
  }

  /**
   * Call it before the first token. A ticker that runs faster than the time of day takes the tokens
   * ahead of it, and they fall when all nodes restart.
   */
  public void follow(Ticker ticker) {
    long origin = ticker.nowNanos();
    this.ticker = () -> ticker.nowNanos() - origin;
  }

  /** Continues after the node's last run. */
  public void resume(Mark saved) {
    slot = saved.slot;
    raiseFloor(saved.highest);
  }

  public int slot() {
    return slot;
  }

  /** The highest token that this node has granted, seen or been told of. */
  public long highest() {
    return highest;
  }

  public Mark mark() {
    return new Mark(slot, highest);
  }

  /** Call it with each mark of a peer. */
  public void heard(Mark mark, boolean isPeerOlder) {
    raiseFloor(mark.highest);
    stated[mark.slot] = ++statements;
    if (mark.slot == slot && isPeerOlder) {
      // A peer that is silent may only be cut off, so its slot is the last choice.
      slot =
          IntStream.range(1, SLOTS)
              .mapToObj(step -> (mark.slot + step) % SLOTS)
              .min(Comparator.comparingLong(it -> stated[it]))
              .orElseThrow();
    }
  }

  /** Whether a new owner must wait, because the name's tokens would outrun the clock. */
  public boolean isTooFast(ProcessName name) {
    return usedUntilNanos[hash(name.value())] - ticker.nowNanos() >= LEAD_NANOS_MAX;
  }

  /** A token of at least {@code least} for a new owner of the name. */
  public long next(ProcessName name, long least) {
    int hash = hash(name.value());
    usedUntilNanos[hash] = Math.max(usedUntilNanos[hash], ticker.nowNanos()) + SLOTS * 1_000L;
    return raised(name, Math.max(least, Math.max(floor(), byHash[hash]) + 1));
  }

  /** The first token from {@code least} on, for an owner whose token this node has granted. */
  public long raised(ProcessName name, long least) {
    long token = inSlot(least, slot);
    seen(name.value(), token);
    return token;
  }

  void seen(String name, long token) {
    int hash = hash(name);
    if (token > byHash[hash] && token <= MAX) {
      byHash[hash] = token;
      highest = Math.max(highest(), token);
    }
  }

  private int hash(String name) {
    return Math.floorMod(name.hashCode(), byHash.length);
  }

  private void raiseFloor(long token) {
    if (token > floor()) {
      floor = token;
      floorNanos = ticker.nowNanos();
      highest = Math.max(highest(), token);
    }
  }

  /**
   * The floor advances, so that later grants differ by more than {@link #FAILOVER_STEPS}. It does
   * so at half the speed of a clock, which therefore catches up.
   */
  public long floor() {
    return floor == 0 ? 0 : floor + (ticker.nowNanos() - floorNanos) / 2_000;
  }

  /** The time with which a node begins a tenure in the voters' log, whose tokens exceed it. */
  public long timeAboveAll(HybridClock clock) {
    return Math.max(clock.next(), HybridClock.ofMillis(Math.ceilDiv(highest, 1_000)));
  }

  /** The first number from {@code least} on that is in the slot of the token {@code like}. */
  public static long inSlot(long least, long like) {
    return least + Math.floorMod(like - least, SLOTS);
  }

  /** Tells why the epoch of a lease's claim has risen. */
  public static boolean hasPassedAnotherGrant(long before, long now) {
    return now - before >= FAILOVER_STEPS;
  }
}
