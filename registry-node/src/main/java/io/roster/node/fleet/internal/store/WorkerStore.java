package io.roster.node.fleet.internal.store;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The shards and states of one cluster. Thread-safe. Every method blocks for a bounded time, and a
 * write is durable when it returns.
 *
 * <p>A list is a batch of at most {@link #BATCH_MAX} independent items, with no shard or row twice
 * unless the method only reads. Each item is atomic; the batch need not be. A row is identified by
 * its type and name. A caller that stops between two of its own instructions must not block others.
 */
public interface WorkerStore {

  int BATCH_MAX = 1_000;

  /** A larger row or write must not delay the small ones. */
  int SMALL_BYTES_MAX = 16 << 10;

  /** So many bytes of rows end a batch. */
  int BATCH_BYTES_MAX = 4 << 20;

  /** A new declared worker. Its ownership has no owner. */
  record Declaration(Ownership ownership, ByteString args) {}

  /** Replaces the header of term {@code over} by {@code next}, which has an owner. */
  record Opening(long over, Ownership next) {}

  /** The row of a worker in the shard of {@code ownership}. */
  record Load(Ownership ownership, ProcessName name, boolean withKept) {}

  /**
   * A stored worker. {@code generation} is higher each time that its row is created.
   *
   * @param isDeleted see {@link RowBytes#isDeleted}
   */
  record Listed(ProcessName name, long generation, boolean isDeleted) {}

  /** An id with the {@linkplain RowBytes#dueMillis time} at which it has to run. */
  record Due(long millis, String name) {

    /** Precedes all others. */
    public static final Due START = new Due(0, "");

    public static final Comparator<Due> ORDER =
        Comparator.comparingLong(Due::millis).thenComparing(Due::name, RowIndex.NAME_ORDER);

    /** The start of {@code sorted}, as far as {@link WorkerStore#due} returns it. */
    public static List<Due> page(Iterable<Due> sorted, long untilMillis, int limit) {
      var page = new ArrayList<Due>();
      for (Due next : sorted) {
        if (page.size() >= limit || (!page.isEmpty() && page.getLast().millis > untilMillis)) {
          break;
        }
        page.add(next);
      }
      return page;
    }
  }

  /** The number of shards of each type with ids. It never changes. */
  int shardsPerType();

  /** All headers. */
  List<Ownership> headers() throws StoreException;

  /** The headers of those shards that have one, in any order. */
  List<Ownership> headers(List<ShardId> shards) throws StoreException;

  /** Creates the headers that do not exist. Returns the current ones, in any order. */
  List<Ownership> declare(List<Declaration> workers) throws StoreException;

  /** Deletes declared workers with their rows and kept states, if the generation is the same. */
  void remove(List<Ownership> workers) throws StoreException;

  /**
   * Opens shards by compare-and-set, and returns the current headers of those that exist, in any
   * order. An opening over term zero creates a missing header, except for a declared worker.
   * Nothing is opened for a node that is not on the {@linkplain NodeTable.Side working side}. A
   * shard that has been locked for long may be left as it is.
   *
   * <p>When it returns, no change under an earlier term of these shards can apply any more, and
   * {@link #load} sees all that did.
   */
  List<Ownership> open(List<Opening> openings) throws StoreException;

  /** Removes the owner of each header that still equals its ownership. The term stays. */
  void release(List<Ownership> ownerships) throws StoreException;

  /** One row for each request, in their order. A store may ignore the ownership's term. */
  List<Row> load(List<Load> loads) throws StoreException;

  /** Like {@link #load}, but if the rows are large, only for one or more of the first requests. */
  default List<Row> loadSome(List<Load> loads) throws StoreException {
    return load(loads);
  }

  /** Like {@link #load}, but it may leave out the rows above {@link #SMALL_BYTES_MAX}. */
  default List<Optional<Row>> loadSmall(List<Load> loads) throws StoreException {
    return load(loads).stream().map(Optional::of).toList();
  }

  /** About how many bytes each of these loads would read. */
  default List<Long> sizes(List<Load> loads) throws StoreException {
    return load(loads).stream()
        .map(row -> (long) row.state().map(ByteString::size).orElse(0))
        .toList();
  }

  /** One result for each change, in their order. A refused change does not affect the others. */
  List<Change.Result> commit(List<Change> changes) throws StoreException;

  /**
   * Creates the workers that do not exist, each with its kept states, and returns one result for
   * each, in their order. It needs no ownership, and never changes a worker that has a state or is
   * declared. A row's version grows by {@link Imported#VERSION_STEP}, from zero if there was none.
   */
  List<Imported.Result> insert(List<Imported> workers) throws StoreException;

  /**
   * Up to {@code limit} workers of a type that have a state and whose names follow {@code after},
   * in the order of their UTF-8 bytes. The time does not depend on the number of workers.
   */
  List<Listed> scan(String type, String after, int limit) throws StoreException;

  /**
   * The ids of these types that follow {@code after}, in the order of their times and then of their
   * names' UTF-8 bytes. The list ends at {@code limit}, or with the first id that is due later than
   * {@code untilMillis}, which it includes. The time does not depend on the number of workers.
   */
  List<Due> due(Set<String> types, Due after, long untilMillis, int limit) throws StoreException;

  /**
   * Like {@link #scan}, for the workers of any type and kind whose rows have a {@linkplain
   * RowBytes#labels label}.
   */
  List<ProcessName> labelled(String label, String after, int limit) throws StoreException;

  /** Whether the worker has a state and is not {@linkplain RowBytes#isDeleted deleted}. */
  boolean exists(String type, ProcessName name) throws StoreException;

  /**
   * For each type, how many of its ids have a state. Leaves out declared workers and types without
   * any id. The time does not depend on the number of ids.
   */
  Map<String, Long> counts() throws StoreException;

  /** Adds a kept state, unless its id exists. */
  void keep(Kept state) throws StoreException;

  /** The oldest kept states. */
  List<Kept.Summary> kept(int limit) throws StoreException;

  Optional<Kept> findKept(ProcessName name, String id) throws StoreException;

  /** Returns whether it existed. */
  boolean discard(ProcessName name, String id) throws StoreException;
}
