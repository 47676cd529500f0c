package io.roster.node.raftregistry.internal.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import com.google.common.hash.Hashing;
import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.RecentMap;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.EndReasons;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.raftregistry.internal.format.RegistryChange.LeaseEnded;
import io.roster.node.raftregistry.internal.format.SnapshotItem;
import io.roster.node.raftregistry.internal.format.SnapshotItem.Fact;
import io.roster.node.raftregistry.internal.format.SnapshotItem.LeaseClock;
import io.roster.node.raftregistry.internal.format.SnapshotItem.PastRelease;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What only the voters know of leases: deadlines, generations, and recent ends and releases. */
final class LeaseClocks {

  /** An unknown lease counts as ended, so only the reason of an older end is lost. */
  static final int ENDS_MAX = 4_096;

  /** The node of a wait asks again as soon as it sees the release. */
  static final int RELEASES_MAX = 8_192;

  private final Map<LeaseKey, Running> clocks = new LinkedHashMap<>();
  private final NavigableSet<LeaseClock> byDeadline = new TreeSet<>(LeaseClocks::compare);
  private final RecentMap<LeaseKey, LeaseEnded> ends = new RecentMap<>(ENDS_MAX, (_, _) -> 1);
  private final RecentMap<Long, Long> releases = new RecentMap<>(RELEASES_MAX, (_, _) -> 1);
  private long lastRelease;

  /**
   * A renewal only writes a number here, so that it leaves the collector nothing to do. The lease
   * is sorted again when its former deadline comes.
   */
  private static final class Running {
    final LeaseClock sorted;
    long deadlineNanos;

    Running(LeaseClock clock) {
      sorted = clock;
      deadlineNanos = clock.deadlineNanos();
    }

    LeaseClock current() {
      return new LeaseClock(sorted.key(), deadlineNanos, sorted.generation(), sorted.lost());
    }
  }

  private static int compare(LeaseClock one, LeaseClock other) {
    int order = Long.compare(one.deadlineNanos(), other.deadlineNanos());
    order = order != 0 ? order : Long.compare(one.key().high(), other.key().high());
    return order != 0 ? order : Long.compare(one.key().low(), other.key().low());
  }

  LeaseClock of(LeaseKey live) {
    return requireNonNull(clocks.get(live)).current();
  }

  boolean isEmpty() {
    return clocks.isEmpty();
  }

  /** The lease that expires first, if it does so by that time. */
  Optional<LeaseClock> firstExpiredAt(long nanos) {
    while (!byDeadline.isEmpty() && byDeadline.first().deadlineNanos() <= nanos) {
      LeaseClock clock = of(byDeadline.first().key());
      if (clock.deadlineNanos() == byDeadline.first().deadlineNanos()) {
        return Optional.of(clock);
      }
      set(clock);
    }
    return Optional.empty();
  }

  void set(LeaseClock clock) {
    unsort(clocks.put(clock.key(), new Running(clock)));
    byDeadline.add(clock);
  }

  private void unsort(@Nullable Running former) {
    if (former != null) {
      byDeadline.remove(former.sorted);
    }
  }

  /** A deadline never moves back. */
  void extend(LeaseKey key, long deadlineNanos) {
    Running lease = requireNonNull(clocks.get(key));
    lease.deadlineNanos = Math.max(lease.deadlineNanos, deadlineNanos);
  }

  /** Returns false if the holder has since sent a higher generation. */
  boolean raise(LeaseKey key, long generation) {
    LeaseClock clock = of(key);
    if (generation > clock.generation()) {
      set(new LeaseClock(clock.key(), clock.deadlineNanos(), generation, clock.lost()));
    }
    return generation >= clock.generation();
  }

  void lose(LeaseKey key, String name) {
    LeaseClock clock = of(key);
    set(new LeaseClock(clock.key(), clock.deadlineNanos(), clock.generation(), name));
  }

  void end(LeaseEnded end) {
    unsort(clocks.remove(end.key()));
    ends.put(end.key(), end);
  }

  boolean knows(LeaseKey key) {
    return clocks.containsKey(key) || ends.get(key) != null;
  }

  String reasonOfEnd(LeaseKey key) {
    return Objects.requireNonNullElse(ends.get(key), forgottenEnd(key)).reason();
  }

  static LeaseEnded forgottenEnd(LeaseKey key) {
    return new LeaseEnded(key, EndCause.EXPIRED, EndReasons.ORPHANED);
  }

  long lastRelease() {
    return lastRelease;
  }

  void release(LeaseKey key, ProcessName name) {
    add(new PastRelease(hash(key, name), lastRelease + 1));
  }

  void add(PastRelease release) {
    lastRelease = release.number();
    releases.put(release.hash(), lastRelease);
  }

  boolean isReleasedAfter(LeaseKey key, ProcessName name, long since) {
    return Objects.requireNonNullElse(releases.get(hash(key, name)), 0L) > since;
  }

  private static long hash(LeaseKey key, ProcessName name) {
    return key.low() ^ Hashing.farmHashFingerprint64().hashString(name.value(), UTF_8).asLong();
  }

  Iterator<SnapshotItem> items() {
    return Iterators.concat(
        Iterators.transform(clocks.values().iterator(), Running::current),
        Iterators.transform(ends.view().values().iterator(), Fact::new),
        Iterators.transform(
            releases.view().entrySet().iterator(),
            it -> new PastRelease(it.getKey(), it.getValue())));
  }
}
