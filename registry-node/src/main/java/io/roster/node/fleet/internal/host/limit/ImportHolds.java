package io.roster.node.fleet.internal.host.limit;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.shard.Directory;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the workers of incomplete imports from starting. Thread-safe.
 *
 * <p>A hold is stored as a declared worker that no node can run, with a {@link NameFilter} as its
 * arguments. So it lasts as long as the imported rows do, every node reads it before it opens a
 * shard, and an operator can list and stop it.
 */
public final class ImportHolds {

  public static final String TYPE = "roster.import";

  private final Directory directory;

  /** A filter counts only while the directory has its ownership. */
  private volatile Map<ShardId, NameFilter> filters = Map.of();

  public ImportHolds(Directory directory) {
    this.directory = directory;
  }

  /** Its name follows from the filter, so a repeated import continues the same hold. */
  public static WorkerStore.Declaration declarationOf(NameFilter names, long generation) {
    ByteString bytes = names.bytes();
    var hash = Hashing.farmHashFingerprint64().hashBytes(bytes.asReadOnlyByteBuffer());
    var shard = ShardId.declared(new ProcessName(TYPE + "." + hash));
    return new WorkerStore.Declaration(
        new Ownership(shard, TYPE, generation, generation, Optional.empty()), bytes);
  }

  public static boolean isHold(Ownership ownership) {
    return ownership.shard().isDeclared() && ownership.type().equals(TYPE);
  }

  /** Tells an operator how to end a hold. */
  public static String describe(String hold) {
    return "an import is not complete, and its workers wait: repeat it if it has failed, or give it up with 'roster workers stop %s'"
        .formatted(hold);
  }

  /** Returns all ownerships, and loads the filters of the holds among them. Blocks. */
  public synchronized List<Ownership> readHeaders(WorkerStore store) throws StoreException {
    List<Ownership> ownerships = store.headers();
    var found = new HashMap<ShardId, NameFilter>();
    for (Ownership hold : ownerships.stream().filter(ImportHolds::isHold).toList()) {
      NameFilter known = filters.get(hold.shard());
      (known == null ? load(store, hold) : Optional.of(known))
          .ifPresent(it -> found.put(hold.shard(), it));
    }
    filters = found;
    return ownerships;
  }

  /** Empty if the hold has just ended. */
  private static Optional<NameFilter> load(WorkerStore store, Ownership hold)
      throws StoreException {
    var load = new WorkerStore.Load(hold, hold.shard().key(), false);
    return Optional.of(store.load(List.of(load)).getFirst().args())
        .filter(bits -> !bits.isEmpty() && bits.size() <= NameFilter.BYTES_MAX)
        .map(bits -> new NameFilter(bits.toByteArray()));
  }

  /** Whether the last reading has found an import. */
  public boolean hasAny() {
    return !filters.isEmpty();
  }

  /** Whether the directory agrees with the last reading about this hold. */
  public boolean isCurrent(ShardId hold) {
    return filters.containsKey(hold) == directory.find(hold).isPresent();
  }

  public boolean covers(ShardId hold, ProcessName worker) {
    NameFilter filter = filters.get(hold);
    return filter != null && filter.contains(worker);
  }

  public Stream<ShardId> active() {
    return filters.keySet().stream().filter(hold -> directory.find(hold).isPresent());
  }

  /** Why a worker must not start. */
  public Optional<String> refusal(ProcessName worker) {
    return filters.isEmpty()
        ? Optional.empty()
        : active()
            .filter(hold -> covers(hold, worker))
            .findAny()
            .map(hold -> describe(hold.name()));
  }
}
