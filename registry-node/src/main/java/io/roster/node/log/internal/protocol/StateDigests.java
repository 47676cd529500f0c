package io.roster.node.log.internal.protocol;

import com.google.common.collect.AbstractIterator;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.roster.node.log.internal.message.StateDigest;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A voter's latest digests, and when the next is due. Voters need no message to choose the same
 * indexes: they share the log's time, and they all rest at the last entry of a quiet log.
 */
public final class StateDigests {
  /** The first entry of each such period of the log's time gets a digest. */
  private static final long PERIOD_NANOS = 30_000_000_000L;

  /** So does an entry that stays the last one for this long, and again after each further pause. */
  private static final long QUIET_NANOS = 10_000_000_000L;

  private static final long PAUSE_NANOS = 60_000_000_000L;

  /** Enough for a voter that lags, and for snapshots at indexes that the others do not share. */
  private static final int KEPT = 8;

  private final long log;
  private final AppliedLog applied;
  private final NavigableMap<Long, StateDigest> byIndex = new TreeMap<>();
  private long period;
  private long quietAtNanos;

  public StateDigests(long log, AppliedLog applied, long nowNanos) {
    this.log = log;
    this.applied = applied;
    period = applied.nanos() / PERIOD_NANOS;
    quietAtNanos = nowNanos + QUIET_NANOS;
  }

  /** Oldest first. */
  public List<StateDigest> latest() {
    return List.copyOf(byIndex.values());
  }

  /** Call it after each entry. Returns whether that entry is due for a digest. */
  public boolean entryApplied(long nowNanos) {
    long before = period;
    period = applied.nanos() / PERIOD_NANOS;
    quietAtNanos = nowNanos + QUIET_NANOS;
    return period != before;
  }

  /** Returns whether the last entry has become due for a digest since the previous call. */
  public boolean checkQuiet(long nowNanos) {
    boolean isDue = nowNanos - quietAtNanos >= 0;
    if (isDue) {
      quietAtNanos = nowNanos + PAUSE_NANOS;
    }
    return isDue;
  }

  /** The present {@link AppliedLog#image}. Reading it to its end adds its digest. */
  public Iterator<ByteString> image(long index) {
    long position = applied.position();
    Iterator<ByteString> parts = applied.image();
    Hasher hasher = Hashing.murmur3_128().newHasher();
    return new AbstractIterator<>() {
      @Override
      protected @Nullable ByteString computeNext() {
        if (!parts.hasNext()) {
          add(new StateDigest(StateDigest.SCHEME, log, index, position, hasher.hash().asLong()));
          return endOfData();
        }
        ByteString part = parts.next();
        part.asReadOnlyByteBufferList().forEach(hasher::putBytes);
        return part;
      }
    };
  }

  private void add(StateDigest digest) {
    byIndex.put(digest.index(), digest);
    if (byIndex.size() > KEPT) {
      byIndex.pollFirstEntry();
    }
  }
}
