package io.roster.testkit.drill.internal.lease;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What the holders and observers have seen. All holders are healthy. Thread-safe. */
final class LeaseTally {
  private final List<Reign> reigns = new ArrayList<>();
  private final Set<String> lost = new HashSet<>();
  private final Set<String> absences = new HashSet<>();

  /** The time in which one holder counts as the leader of a lock. */
  static final class Reign {
    private final String lock;
    private final long fromNanos;
    private volatile long untilNanos;

    private Reign(String lock, long fromNanos) {
      this.lock = lock;
      this.fromNanos = fromNanos;
      untilNanos = fromNanos;
    }

    void lastsUntil(long nanos) {
      untilNanos = nanos;
    }
  }

  synchronized Reign onLocked(String lock, long nanos) {
    reigns.add(new Reign(lock, nanos));
    return reigns.getLast();
  }

  synchronized void onLost(String holder, String reason) {
    if (lost.add(holder)) {
      System.err.println(holder + " lost its lease: " + reason);
    }
  }

  synchronized void onAbsent(String observer, String name) {
    if (absences.add(observer + " " + name)) {
      System.err.println(observer + " was told that " + name + " is gone");
    }
  }

  synchronized LeaseVerdict verdict(int leases) {
    int overlaps = 0;
    for (int i = 0; i < reigns.size(); i++) {
      Reign later = reigns.get(i);
      for (Reign earlier : reigns.subList(0, i)) {
        if (earlier.lock.equals(later.lock) && earlier.untilNanos - later.fromNanos > 0) {
          overlaps++;
        }
      }
    }
    return new LeaseVerdict(leases, lost.size(), overlaps, absences.size());
  }
}
