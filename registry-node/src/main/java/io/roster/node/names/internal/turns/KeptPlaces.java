package io.roster.node.names.internal.turns;

import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Machine;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The places to which this node's processes and threads may return after a timeout. Nobody waits
 * for them. Unlike a lease, such a caller stays on its node, so the peers need not know.
 */
final class KeptPlaces {

  /** Beyond this, the oldest place is lost. */
  static final int COUNT_MAX = 10_000;

  /** A caller whose waits are too short for an attempt would otherwise always be first. */
  static final int UNUSED_TURNS_MAX = 2;

  record Place(long ticket, int unusedTurns) {}

  private record Key(ProcessName name, Object caller) {}

  private record Kept(Place place, long untilNanos) {}

  /** Oldest first. */
  private final SequencedMap<Key, Kept> places = new LinkedHashMap<>();

  private volatile boolean isEmpty = true;

  void keep(LineInput.Join waiter, Place place, boolean hadTurn, long nowNanos) {
    int unusedTurns = place.unusedTurns + (hadTurn ? 1 : 0);
    if (unusedTurns <= UNUSED_TURNS_MAX) {
      places.putLast(
          new Key(waiter.name(), waiter.caller()),
          new Kept(new Place(place.ticket, unusedTurns), nowNanos + LineTable.RETURN_NANOS));
      expire(nowNanos);
    }
  }

  Optional<Place> remove(ProcessName name, Object caller) {
    Kept kept = places.remove(new Key(name, caller));
    isEmpty = places.isEmpty();
    return Optional.ofNullable(kept).map(Kept::place);
  }

  /** Thread-safe. */
  boolean isEmpty() {
    return isEmpty;
  }

  long expiryNanos() {
    return places.isEmpty() ? Machine.NEVER : places.firstEntry().getValue().untilNanos;
  }

  void expire(long nowNanos) {
    while (places.size() > COUNT_MAX || expiryNanos() <= nowNanos) {
      places.pollFirstEntry();
    }
    isEmpty = places.isEmpty();
  }
}
