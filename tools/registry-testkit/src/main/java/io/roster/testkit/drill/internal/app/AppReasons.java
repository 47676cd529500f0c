package io.roster.testkit.drill.internal.app;

import io.roster.node.names.internal.history.HistoryReport.Owner;
import io.roster.node.names.internal.history.OwnerEnd;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Why owners have ended. It collects the nodes' histories, because a killed node forgets its own.
 * Not thread-safe.
 */
final class AppReasons {
  /** The earliest are dropped. */
  static final int OWNERS_MAX = 100_000;

  private static final Set<OwnerEnd> CONTESTS =
      Set.of(OwnerEnd.CONFLICT, OwnerEnd.MERGED, OwnerEnd.KEPT);

  private record Key(String name, String owner, long fromMs) {}

  private final SequencedMap<Key, Owner> ended = new LinkedHashMap<>();

  void add(List<Owner> owners) {
    for (Owner owner : owners) {
      var key = new Key(owner.name(), owner.owner(), owner.fromMs());
      if (owner.cause() == OwnerEnd.NONE) {
        ended.remove(key); // it was only out of reach
      } else if (!owner.lock()) {
        // The more exact causes come first.
        ended.merge(
            key, owner, (known, next) -> known.cause().compareTo(next.cause()) < 0 ? known : next);
      }
      if (ended.size() > OWNERS_MAX) {
        ended.pollFirstEntry();
      }
    }
  }

  /**
   * By name, why its last owner has ended, and the remedy. {@code faults} has one for each round.
   */
  Map<String, String> of(List<AppChecker.Lost> lost, List<AppFault> faults) {
    var reasons = new HashMap<String, String>();
    inOrder().forEach(it -> reasons.put(it.name(), explain(it)));
    // A kill erases the node's history, and the others may recall only an earlier owner.
    for (AppChecker.Lost name : lost) {
      var kill = new AppFault(AppFault.Kind.KILL, List.of(name.node()));
      int index = name.round() - 1;
      if (index >= 0 && index < faults.size() && faults.get(index).equals(kill)) {
        reasons.put(name.name(), "its node was killed");
      }
    }
    return reasons;
  }

  /** The losers of conflicts, and the workers whose states were merged or kept. */
  List<Owner> contests() {
    return inOrder().filter(it -> CONTESTS.contains(it.cause())).toList();
  }

  static String explain(Owner owner) {
    return AppFindings.withoutPasswords(owner.explanation()).replaceAll("\\s+", " ");
  }

  private Stream<Owner> inOrder() {
    return ended.values().stream().sorted(Comparator.comparingLong(Owner::untilMs));
  }
}
