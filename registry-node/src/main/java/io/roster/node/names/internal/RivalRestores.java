package io.roster.node.names.internal;

import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.Claimants.Fate;

/**
 * Decides between a living owner and a lease that restores the same name, which it got on another
 * side of a split. The lease has no claim yet, and a node can have only one for a name, so {@link
 * Disputes} cannot decide all of these conflicts.
 */
final class RivalRestores {
  /** The order of one lease's names: it wins a name only after those that it could lose. */
  enum Rank {
    /** A lock, or a name without a known rival. */
    FIRST,
    NEWER,
    OLDER
  }

  enum Outcome {
    WAIT,
    /** The lease claims the name beside its remote rival, as if it had not moved. */
    DISPUTE,
    WIN,
    LOSE
  }

  private RivalRestores() {}

  static Rank rank(Claim restored, Claim rival) {
    if (Claim.isLock(restored.name())) {
      return Rank.FIRST;
    }
    return restored.since() < rival.since() ? Rank.OLDER : Rank.NEWER;
  }

  /** Whether a reservation goes before that of a lease which has lost its claim, or moved too. */
  static boolean precedes(TableState state, Claim reserved, Claim rival) {
    return state.index.isByAge(reserved.name())
        && reserved.since() < rival.since()
        && state.index.table.reservations.has(reserved);
  }

  /** {@code isNext} says that the lease restores no name of an earlier rank. */
  static Outcome decide(TableState state, Claim restored, Claim rival, boolean isNext) {
    if (Claim.isLock(restored.name())) {
      long token = restored.epoch() - 1;
      return token > rival.epoch() ? Outcome.WIN : Outcome.LOSE;
    }
    boolean wasTakenOver = restored.since() == rival.since();
    if (wasTakenOver
        || !state.index.isByAge(restored.name())
        || state.claimants.fate(restored.owner()) == Fate.STOPS) {
      return Outcome.LOSE;
    }
    if (!isNext) {
      return Outcome.WAIT;
    }
    if (!rival.owner().node().equals(state.self)) {
      return Outcome.DISPUTE;
    }
    boolean isOlder = rank(restored, rival) == Rank.OLDER;
    if (!state.changed.isEmpty()
        || state.claimants.fate((isOlder ? restored : rival).owner()) != Fate.SURVIVES) {
      return Outcome.WAIT;
    }
    return isOlder ? Outcome.WIN : Outcome.LOSE;
  }
}
