package io.roster.node.hazelcast.internal.names;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.map.impl.proxy.MapProxyImpl;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.wire.WireException;
import io.roster.node.common.internal.EndedShare;
import io.roster.node.hazelcast.internal.HazelcastInternals;
import io.roster.node.hazelcast.internal.PartitionBatches;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import io.roster.node.names.wire.StoreCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Decides between claims to a name, on the member that owns the name's entry in a map. */
public final class HazelcastNameStore implements NameStore {
  private static final Logger LOG = Loggers.of(HazelcastNameStore.class);
  private static final int SCAN_BATCH = 1_000;

  /** How long each batch of a scan waits for a join, a failover or a heal. */
  private static final Duration SCAN_YIELD = Duration.ofSeconds(1);

  /** Between two batches. Nobody waits for a scan, so it must not slow requests. */
  private static final long SCAN_PAUSE_NANOS = 1_000_000_000L;

  private static final long POLL_NANOS = 20_000_000L;

  private final String mapName;
  private final Supplier<@Nullable String> guard;
  private final NameBatches map;

  private final Semaphore scanning = new Semaphore(1);

  private final int tombstoneBytes;

  /** Guarded by this. */
  private @Nullable Thread sweep;

  private volatile @Nullable HazelcastInstance instance;
  private volatile BooleanSupplier isBusy = () -> false;

  public HazelcastNameStore(String mapName, Supplier<@Nullable String> guard) {
    this(mapName, guard, EndedShare.TOMBSTONES.bytes());
  }

  HazelcastNameStore(String mapName, Supplier<@Nullable String> guard, int tombstoneBytes) {
    this.tombstoneBytes = tombstoneBytes;
    this.guard = guard;
    this.mapName = mapName;
    this.map = new NameBatches(mapName, guard);
  }

  public void use(@Nullable HazelcastInstance instance) {
    this.instance = instance;
    map.use(instance);
    sweep(instance);
    if (instance != null) {
      map.repaired();
    }
  }

  private synchronized void sweep(@Nullable HazelcastInstance member) {
    if (sweep != null) {
      sweep.interrupt();
      sweep = null;
    }
    if (member != null) {
      var task = new TombstoneSweep(new HazelcastInternals(member), mapName, tombstoneBytes);
      sweep = Thread.ofPlatform().daemon().name("name-tombstones").start(task);
    }
  }

  public PartitionBatches<StoreOperation, StoreAnswer> map() {
    return map;
  }

  /** Reports that any entry may have been lost or merged. */
  public void repaired() {
    map.repaired();
  }

  static StoredName decode(byte[] stored) throws IOException {
    try {
      return StoreCodec.decodeStored(stored);
    } catch (WireException | RuntimeException e) {
      throw new IOException(e);
    }
  }

  @Override
  public void submit(StoreOperation operation, Consumer<StoreAnswer> done) {
    if (operation instanceof StoreOperation.Find(ProcessName name)) {
      find(name, done);
    } else {
      map.submit(operation, done);
    }
  }

  /** Does not use a batch, which would wait for earlier writes and for a backup. */
  private void find(ProcessName name, Consumer<StoreAnswer> done) {
    var current = instance;
    String reason = current == null ? "Hazelcast has not joined yet" : guard.get();
    if (current == null || reason != null) {
      done.accept(new StoreAnswer.Unavailable(String.valueOf(reason)));
      return;
    }
    try {
      IMap<String, byte[]> entries = current.getMap(mapName);
      var _ =
          entries
              .getAsync(name.value())
              .whenCompleteAsync(
                  (bytes, failure) -> done.accept(found(name, bytes, failure)), Runnable::run);
    } catch (RuntimeException e) {
      done.accept(new StoreAnswer.Unavailable("Hazelcast: " + e));
    }
  }

  private static StoreAnswer found(
      ProcessName name, byte @Nullable [] bytes, @Nullable Throwable failure) {
    if (failure != null) {
      return new StoreAnswer.Unavailable("Hazelcast: " + failure);
    }
    try {
      Optional<StoredName> stored = bytes == null ? Optional.empty() : Optional.of(decode(bytes));
      return new StoreOperation.Find(name).apply(stored).answer();
    } catch (IOException e) {
      return new StoreAnswer.Unavailable("Hazelcast: " + e);
    }
  }

  @Override
  public void scan(Consumer<List<StoredName.Held>> found) {
    Thread.ofPlatform().daemon().name("name-scan").start(() -> scanNow(found));
  }

  /** Reports the held names. Blocks. */
  void scanNow(Consumer<List<StoredName.Held>> found) {
    var current = instance;
    if (current == null || !scanning.tryAcquire()) {
      return;
    }
    try {
      for (var batches = Iterators.partition(ownEntries(current), SCAN_BATCH);
          batches.hasNext(); ) {
        awaitTurn(SCAN_YIELD);
        found.accept(held(Lists.transform(batches.next(), Map.Entry::getValue)));
        if (batches.hasNext()) {
          LockSupport.parkNanos(SCAN_PAUSE_NANOS);
        }
      }
    } catch (RuntimeException e) {
      LOG.debug("name store: scan failed", e);
    } finally {
      scanning.release();
    }
  }

  /** Fetches them in parts, because a copy of all keys may not fit into the heap. */
  private Iterator<Map.Entry<String, byte[]>> ownEntries(HazelcastInstance member) {
    var entries = (MapProxyImpl<String, byte[]>) member.<String, byte[]>getMap(mapName);
    return Iterators.concat(
        member.getPartitionService().getPartitions().stream()
            .filter(it -> member.getCluster().getLocalMember().equals(it.getOwner()))
            .map(it -> entries.iterator(SCAN_BATCH, it.getPartitionId(), true))
            .iterator());
  }

  private static List<StoredName.Held> held(List<byte[]> values) {
    var held = new ArrayList<StoredName.Held>();
    for (byte[] bytes : values) {
      try {
        switch (decode(bytes)) {
          case StoredName.Held one -> held.add(one);
          case StoredName.Freed _ -> {}
        }
      } catch (IOException e) {
        LOG.warn("name store: {}", e.getMessage());
      }
    }
    return held;
  }

  @Override
  public void onRepair(Consumer<Predicate<ProcessName>> listener) {
    map.onRepair(listener);
  }

  @Override
  public void yieldWhile(BooleanSupplier isBusy) {
    this.isBusy = isBusy;
  }

  public boolean shouldYield() {
    return isBusy.getAsBoolean();
  }

  /** Blocks while the store should yield, at most for {@code limit}. */
  public void awaitTurn(Duration limit) {
    long start = System.nanoTime();
    while (shouldYield()
        && System.nanoTime() - start < limit.toNanos()
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  @Override
  public void close() {
    use(null);
  }
}
