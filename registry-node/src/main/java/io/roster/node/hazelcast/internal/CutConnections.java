package io.roster.node.hazelcast.internal;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides which member goes when two members reach each other only through a third node. Hazelcast
 * cannot use relays, and needs up to 14 s to exclude one of them.
 *
 * <p>Both ends decide for themselves, and the same member goes. A member goes by suspecting all
 * others. That closes its connections, and the master removes it at the next heartbeat.
 *
 * @param members the node ids, oldest first; the oldest is the master
 * @param silent the members from which nothing has arrived for {@link #SILENCE}
 */
record CutConnections(String self, List<String> members, List<String> silent) {

  /** Members send each other the ids of their running operations once a second. */
  static final Duration SILENCE = Duration.ofMillis(1_200);

  /**
   * Returns the members that this one has to suspect.
   *
   * @param hasWaited whether an older member with several cuts has had time to go first
   */
  List<String> toSuspect(Predicate<String> isRelayed, boolean hasWaited) {
    var cut = silent.stream().filter(isRelayed).toList();
    if (cut.isEmpty() || members.getFirst().equals(self)) {
      return cut;
    }
    boolean isYounger = members.indexOf(self) > members.indexOf(cut.getFirst());
    boolean goes =
        cut.contains(members.getFirst()) || silent.size() > 1 || (isYounger && hasWaited);
    return goes ? members.stream().filter(node -> !node.equals(self)).toList() : List.of();
  }
}
