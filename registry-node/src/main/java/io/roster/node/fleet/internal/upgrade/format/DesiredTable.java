package io.roster.node.fleet.internal.upgrade.format;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * This node's copy of the desired workers. One thread writes; any thread may read entries. Nodes
 * compare one checksum per bucket and exchange only the buckets that differ.
 */
public final class DesiredTable {

  public static final int BUCKETS = 64;

  /** Longer than the store keeps the record of a worker that has ended. */
  private static final long EXPIRY_MILLIS = Duration.ofHours(25).toMillis();

  private final ConcurrentHashMap<ProcessName, DesiredWorker> entries = new ConcurrentHashMap<>();

  /** The sum of the entries' hashes in each bucket. */
  private final long[] sums = new long[BUCKETS];

  /** The type of each desired worker. */
  private final Multiset<String> types = HashMultiset.create();

  /**
   * Stores the entry and returns true if it is greater than the known one. Takes wall-clock time.
   */
  public boolean join(DesiredWorker update, long nowMillis) {
    DesiredWorker entry = update.compacted();
    DesiredWorker known = entries.get(entry.name());
    boolean isOld =
        known == null
            ? isExpired(entry, nowMillis)
            : DesiredWorker.ORDER.compare(entry, known) <= 0;
    if (isOld) {
      return false;
    }
    int bucket = bucket(entry.name());
    sums[bucket] += entry.hash() - (known == null ? 0 : known.hash());
    entries.put(entry.name(), entry.withStopTime(nowMillis));
    types.add(entry.workerType(), entry.isDesired() ? 1 : 0);
    if (known != null && known.isDesired()) {
      types.remove(known.workerType());
    }

    return true;
  }

  /** The number of desired workers of a type. Only for the thread that writes. */
  public int count(String workerType) {
    return types.count(workerType);
  }

  public Optional<DesiredWorker> find(ProcessName name) {
    return Optional.ofNullable(entries.get(name));
  }

  /** Creates the entry for a new start, without storing it. */
  public DesiredWorker nextGeneration(
      ProcessName name, NodeName writer, String workerType, ByteString args) {
    long generation = find(name).map(DesiredWorker::generation).orElse(0L) + 1;
    return new DesiredWorker(
        name, generation, DesiredWorker.Status.NEW, writer, workerType, args, 0);
  }

  public List<DesiredWorker> desired() {
    return entries.values().stream()
        .filter(DesiredWorker::isDesired)
        .sorted(Comparator.comparing(DesiredWorker::name))
        .toList();
  }

  /** A live view that includes stopped workers. */
  public Collection<DesiredWorker> all() {
    return Collections.unmodifiableCollection(entries.values());
  }

  public List<Long> sums() {
    return IntStream.range(0, BUCKETS).mapToObj(i -> sums[i]).toList();
  }

  public Set<Integer> differing(List<Long> theirSums) {
    checkArgument(theirSums.size() == BUCKETS, "expected 64 sums, got: %s", theirSums.size());
    return IntStream.range(0, BUCKETS)
        .filter(i -> theirSums.get(i) != sums[i])
        .boxed()
        .collect(Collectors.toSet());
  }

  public List<DesiredWorker> in(Set<Integer> buckets) {
    return all().stream().filter(entry -> buckets.contains(bucket(entry.name()))).toList();
  }

  public void clear() {
    entries.clear();
    types.clear();
    Arrays.fill(sums, 0);
  }

  /** A node that was disconnected for longer than the expiry time restarts these workers. */
  public void expireStopped(long nowMillis) {
    for (DesiredWorker entry : entries.values()) {
      if (isExpired(entry, nowMillis)) {
        entries.remove(entry.name());
        sums[bucket(entry.name())] -= entry.hash();
      }
    }
  }

  private static boolean isExpired(DesiredWorker entry, long nowMillis) {
    return !entry.isDesired()
        && entry.stoppedMillis() > 0
        && nowMillis - entry.stoppedMillis() > EXPIRY_MILLIS;
  }

  private static int bucket(ProcessName name) {
    long hash = Hashing.murmur3_128().hashString(name.value(), StandardCharsets.UTF_8).asLong();
    return (int) Math.floorMod(hash, (long) BUCKETS);
  }
}
