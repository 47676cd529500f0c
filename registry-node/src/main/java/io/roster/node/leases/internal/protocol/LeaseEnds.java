package io.roster.node.leases.internal.protocol;

import com.google.common.collect.Iterables;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage.End;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The latest ends of leases. A node that was away still has the records of its time, and only their
 * ends keep it from bringing them back. So the ends of later leases do not displace those.
 */
final class LeaseEnds {
  private static final int RECENT_MAX = 8_192;

  private final SequencedMap<LeaseKey, End> recent = new LinkedHashMap<>();

  /** The ends that a node may have missed when it lost its link. */
  private final SequencedMap<LeaseKey, End> missed = new LinkedHashMap<>();

  private final int recentMax;
  private int missedMax;

  LeaseEnds(ProtocolLimits limits) {
    recentMax = limits.of(RECENT_MAX, 2);
  }

  Optional<End> find(LeaseKey key) {
    return Optional.ofNullable(recent.getOrDefault(key, missed.get(key)));
  }

  Iterable<End> all() {
    return Iterables.concat(missed.values(), recent.values());
  }

  /** {@code isMissed} says that the lease was live at a call of {@link #linkLost}. */
  void add(End end, boolean isMissed) {
    if (isMissed || missed.containsKey(end.key())) {
      put(missed, end, missedMax);
    } else {
      put(recent, end, recentMax);
    }
  }

  void remove(LeaseKey key) {
    recent.remove(key);
    missed.remove(key);
  }

  /** Makes room for the ends of the {@code live} leases. The recent ones may not have arrived. */
  void linkLost(int live) {
    missedMax = Math.max(missedMax, 2 * recentMax + live);
    recent.values().forEach(end -> put(missed, end, missedMax));
    recent.clear();
  }

  private static void put(SequencedMap<LeaseKey, End> ends, End end, int max) {
    ends.put(end.key(), end);
    if (ends.size() > max) {
      ends.pollFirstEntry();
    }
  }
}
