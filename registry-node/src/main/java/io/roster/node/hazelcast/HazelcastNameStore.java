package io.roster.node.hazelcast;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.store.NameStore;
import io.roster.node.names.store.StoreAnswer;
import io.roster.node.names.store.StoreOperation;
import io.roster.node.names.store.StoredName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link NameStore} on a Hazelcast map. Works while there is an instance and answers {@code
 * Unavailable} while there is none. Thread-safe.
 */
final class HazelcastNameStore implements NameStore {

  private static final Logger LOG = LoggerFactory.getLogger(HazelcastNameStore.class);
  private static final int SCAN_PORTION = 1_000;

  private final String mapName;
  private final Supplier<@Nullable String> objection;
  private final BatchedMap<StoredName, StoreOperation, StoreAnswer> map;

  private volatile @Nullable HazelcastInstance instance;

  /**
   * A store that has no instance yet.
   *
   * @param objection see {@link BatchedMap}
   * @param sender see {@link BatchedMap}
   */
  HazelcastNameStore(String mapName, Supplier<@Nullable String> objection, Executor sender) {
    this.objection = objection;
    this.mapName = mapName;
    this.map = new BatchedMap<>(Schemas.NAMES, mapName, objection, sender);
  }

  /** Works with {@code instance} from now on; null for none. */
  void use(@Nullable HazelcastInstance instance) {
    this.instance = instance;
    map.use(instance);
    if (instance != null) {
      map.repaired();
    }
  }

  BatchedMap<?, ?, ?> map() {
    return map;
  }

  @Override
  public void submit(StoreOperation operation, Consumer<StoreAnswer> done) {
    if (operation instanceof StoreOperation.Find(ProcessName name)) {
      find(name, done);
    } else {
      map.submit(operation, result -> done.accept(answer(result)));
    }
  }

  private static StoreAnswer answer(BatchedMap.Result<StoreAnswer> result) {
    return switch (result) {
      case BatchedMap.Result.Answered<StoreAnswer>(var answer) -> answer;
      case BatchedMap.Result.NotDone<StoreAnswer>(var detail) ->
          new StoreAnswer.Unavailable(detail);
      case BatchedMap.Result.Unknown<StoreAnswer>(var detail) ->
          new StoreAnswer.Indeterminate(detail);
    };
  }

  /* Members of an earlier version fail a batch with such an operation, so it is applied here. */
  private void find(ProcessName name, Consumer<StoreAnswer> done) {
    var present = instance;
    String reason = present == null ? "Hazelcast has not joined yet" : objection.get();
    if (present == null || reason != null) {
      done.accept(new StoreAnswer.Unavailable(String.valueOf(reason)));
      return;
    }
    try {
      IMap<String, byte[]> entries = present.getMap(mapName);
      var _ =
          entries
              .getAsync(name.value())
              .whenComplete((bytes, failure) -> done.accept(found(name, bytes, failure)));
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
      Optional<StoredName> stored =
          bytes == null ? Optional.empty() : Optional.of(Schemas.NAMES.values().decode(bytes));
      return new StoreOperation.Find(name).apply(stored).answer();
    } catch (IOException e) {
      return new StoreAnswer.Unavailable("Hazelcast: " + e);
    }
  }

  @Override
  public void scan(Consumer<List<StoredName.Held>> found) {
    Thread.ofPlatform().daemon().name("name-scan").start(() -> scanNow(found));
  }

  private void scanNow(Consumer<List<StoredName.Held>> found) {
    var present = instance;
    if (present == null) {
      found.accept(List.of());
      return;
    }
    try {
      IMap<String, byte[]> entries = present.getMap(mapName);
      var keys = List.copyOf(entries.localKeySet());
      for (int i = 0; i < Math.max(1, keys.size()); i += SCAN_PORTION) {
        var portion = keys.subList(i, Math.min(keys.size(), i + SCAN_PORTION));
        found.accept(held(entries.getAll(new HashSet<>(portion))));
      }
    } catch (RuntimeException e) {
      LOG.debug("name store: a scan failed; the next one looks again", e);
    }
  }

  private static List<StoredName.Held> held(Map<String, byte[]> entries) {
    var held = new ArrayList<StoredName.Held>();
    for (byte[] bytes : entries.values()) {
      try {
        if (Schemas.NAMES.values().decode(bytes) instanceof StoredName.Held one) {
          held.add(one);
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
  public void close() {
    use(null);
  }
}
