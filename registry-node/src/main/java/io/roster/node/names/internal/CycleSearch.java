package io.roster.node.names.internal;

import static com.google.common.collect.ImmutableSet.toImmutableSet;

import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.Claimants.Fate;
import io.roster.node.names.internal.conflict.ConflictCycles;
import io.roster.node.names.internal.conflict.ConflictCycles.Reversal;
import io.roster.node.names.internal.conflict.ConflictTimeouts;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Looks for {@link ConflictCycles} while a local owner awaits its rivals. A winner acts only on
 * what two searches in a row have found. By then the losers' nodes have found it too, and keep one
 * loser from using the exit of another to win a name.
 */
final class CycleSearch {
  /** A search reads the whole table, so the pause after it grows with the names. */
  private static final long PAUSE_PER_NAME_NANOS = 5_000;

  /** Several searches must fit into the timeout, which would stop all owners in a cycle. */
  private static final long PAUSE_NANOS_MAX = ConflictTimeouts.TIMEOUT_NANOS / 5;

  /** How much longer than that pause a loser waits for its verdict. */
  private static final long VERDICT_NANOS = 500_000_000L;

  private final TableState state;
  private final Arrivals arrivals;
  private Set<Reversal> found = Set.of();
  private Set<Claim> rivalLocks = Set.of();
  private long dueNanos;

  CycleSearch(TableState state, Arrivals arrivals) {
    this.arrivals = arrivals;
    this.state = state;
    dueNanos = state.nowNanos;
  }

  /** Returns the reversals that local owners win now. */
  List<Reversal> step() {
    if (!state.claimants.anyAwaitsRivals() || !state.peers.areCurrent()) {
      found = Set.of();
      return List.of();
    }
    if (state.nowNanos - dueNanos < 0) {
      return List.of();
    }
    dueNanos = state.nowNanos + pauseNanos(state.index.table.count(""));
    var cycles = new ConflictCycles();
    var locks = new HashSet<Claim>();
    state
        .index
        .conflicts()
        .forEach(
            rivals -> {
              if (Claim.isLock(rivals.getFirst().name())) {
                locks.addAll(rivals);
              } else {
                cycles.add(rivals);
              }
            });
    // Locks decide first. Rivals that only one search finds may be a hand-over.
    boolean mayAct = !arrivals.isWaiting() && Collections.disjoint(locks, rivalLocks);
    rivalLocks = locks;
    List<Reversal> reversals = cycles.reversals();
    for (Reversal it : reversals) {
      state.claimants.expectLoss(it.loser().owner(), dueNanos + VERDICT_NANOS);
    }
    Set<Reversal> before = found;
    found = reversals.stream().filter(it -> mayAct && mayWin(it)).collect(toImmutableSet());
    return found.stream().filter(before::contains).toList();
  }

  static long pauseNanos(long names) {
    return Math.min(PAUSE_PER_NAME_NANOS * names, PAUSE_NANOS_MAX);
  }

  private boolean mayWin(Reversal it) {
    return state.claimants.fate(it.winner().owner()) == Fate.AWAITS_RIVALS
        && !state.index.table.reservations.mayBeStale(it.winner(), it.loser().owner().node());
  }
}
