package io.roster.net.client;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Reads the snapshots of a client's watches after a reconnect, a few at a time so that renewals
 * pass. Watches that wait with the same prefix share one. Thread-safe.
 *
 * <p>Invariant: no watch gets a snapshot that began before it asked.
 */
final class WatchRestarts {
  /** Each reader of a group also sends a request, which ends its former watch. */
  private static final int GROUP_MAX = 256;

  /** How long a snapshot yields to a crowd of renewals, which can expire while a watch cannot. */
  private static final Duration YIELD = Duration.ofMillis(100);

  private static final int YIELDS_MAX = 10;

  /** A large snapshot takes so many turns, and a small one takes one. */
  private static final int LARGE_TURNS = 8;

  private final BooleanSupplier shouldYield;
  private final Semaphore turns = new Semaphore(4 * LARGE_TURNS, true);

  /** The groups whose first reader waits for its turn, by prefix. Guarded by this. */
  private final Map<String, Group> waiting = new HashMap<>();

  /** {@code shared} has the snapshot for each reader that could continue from the first. */
  private record Group(
      NameReader first,
      List<NameReader> others,
      CompletableFuture<Map<NameReader, List<NameEntry>>> shared) {}

  WatchRestarts(BooleanSupplier shouldYield) {
    this.shouldYield = shouldYield;
  }

  /** {@code read} takes the reader's own snapshot, if it gets no other. */
  List<NameEntry> snapshot(NameReader reader, Supplier<List<NameEntry>> read) {
    Group group = join(reader);
    if (group.first.equals(reader)) {
      return inTurn(reader, () -> readFor(group, read));
    }
    List<NameEntry> names = group.shared.join().get(reader);
    return names == null ? inTurn(reader, read) : names;
  }

  private synchronized Group join(NameReader reader) {
    Group group = waiting.get(reader.prefix);
    if (group == null || 1 + group.others.size() == GROUP_MAX) {
      group = new Group(reader, new ArrayList<>(), new CompletableFuture<>());
      waiting.put(reader.prefix, group);
    } else {
      group.others.add(reader);
    }
    return group;
  }

  private List<NameEntry> readFor(Group group, Supplier<List<NameEntry>> read) {
    synchronized (this) {
      waiting.remove(group.first.prefix, group);
    }
    var shared = new HashMap<NameReader, List<NameEntry>>();
    try {
      List<NameEntry> names = read.get();
      for (NameReader other : group.others) {
        if (other.continueFrom(group.first)) {
          shared.put(other, names);
        }
      }
      return names;
    } finally {
      group.shared.complete(shared);
    }
  }

  private List<NameEntry> inTurn(NameReader reader, Supplier<List<NameEntry>> read) {
    int count = reader.hadFewNames() && !shouldYield.getAsBoolean() ? 1 : LARGE_TURNS;
    turns.acquireUninterruptibly(count);
    try {
      for (int i = 0; i < YIELDS_MAX && shouldYield.getAsBoolean(); i++) {
        Uninterruptibles.sleepUninterruptibly(YIELD);
      }
      return read.get();
    } finally {
      turns.release(count);
    }
  }
}
