package io.roster.node.logged.internal.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import com.google.common.hash.Hashing;
import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.RecentMap;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.ReleasedTexts;
import io.roster.node.logged.internal.format.RegistryChange.LeaseEnded;
import io.roster.node.logged.internal.format.SnapshotItem;
import io.roster.node.logged.internal.format.SnapshotItem.Fact;
import io.roster.node.logged.internal.format.SnapshotItem.LeaseClock;
import io.roster.node.logged.internal.format.SnapshotItem.PastRelease;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/** What only the voters know of leases: deadlines, generations, and recent ends and releases. */
final class LeaseClocks {

  /** An unknown lease counts as ended, so only the reason of an older end is lost. */
  static final int ENDS_MAX = 4_096;

  /** The node of a wait asks again as soon as it sees the release. */
  static final int RELEASES_MAX = 8_192;

  private final Map<LeaseKey, LeaseClock> clocks = new HashMap<>();
  private final NavigableSet<LeaseClock> byDeadline = new TreeSet<>(LeaseClocks::compare);
  private final RecentMap<LeaseKey, LeaseEnded> ends = new RecentMap<>(ENDS_MAX, (_, _) -> 1);
  private final RecentMap<Long, Long> releases = new RecentMap<>(RELEASES_MAX, (_, _) -> 1);
  private long lastRelease;

  private static int compare(LeaseClock one, LeaseClock other) {
    int order = Long.compare(one.deadlineNanos(), other.deadlineNanos());
    order = order != 0 ? order : Long.compare(one.key().high(), other.key().high());
    return order != 0 ? order : Long.compare(one.key().low(), other.key().low());
  }

  LeaseClock of(LeaseKey live) {
    return requireNonNull(clocks.get(live));
  }

  Optional<LeaseClock> nextToExpire() {
    return byDeadline.isEmpty() ? Optional.empty() : Optional.of(byDeadline.first());
  }

  void set(LeaseClock clock) {
    Optional.ofNullable(clocks.put(clock.key(), clock)).ifPresent(byDeadline::remove);
    byDeadline.add(clock);
  }

  void extend(LeaseKey key, long deadlineNanos) {
    LeaseClock clock = of(key);
    set(new LeaseClock(clock.key(), deadlineNanos, clock.generation(), clock.lost()));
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
    Optional.ofNullable(clocks.remove(end.key())).ifPresent(byDeadline::remove);
    ends.put(end.key(), end);
  }

  boolean knows(LeaseKey key) {
    return clocks.containsKey(key) || ends.get(key) != null;
  }

  String reasonOfEnd(LeaseKey key) {
    return Objects.requireNonNullElse(ends.get(key), forgottenEnd(key)).reason();
  }

  static LeaseEnded forgottenEnd(LeaseKey key) {
    return new LeaseEnded(key, EndCause.EXPIRED, ReleasedTexts.ORPHANED);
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
        byDeadline.iterator(),
        Iterators.transform(ends.view().values().iterator(), Fact::new),
        Iterators.transform(
            releases.view().entrySet().iterator(),
            it -> new PastRelease(it.getKey(), it.getValue())));
  }
}
