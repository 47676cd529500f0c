package io.roster.node.fleet.internal.query;

import com.google.common.collect.Iterables;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.codec.CodecException;
import io.roster.node.common.internal.json.JsonView;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.store.WorkerStore.Listed;
import io.roster.node.fleet.internal.store.WorkerStore.Load;
import io.roster.worker.WorkerType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * Finds the types whose stored views differ from what this node's code derives. It starts no
 * worker. Thread-safe.
 *
 * <p>A change of the code affects most ids of a type, so each check reads only one page of them.
 * The next check reads the following page, or the same one while that is outdated.
 */
final class OutdatedViews {

  private static final Logger LOG = Loggers.of(OutdatedViews.class);

  private static final int PAGE = 128;
  private static final int ROW_BYTES_MAX = 1 << 20;

  private final WorkerTypes types;

  // Guarded by this, and both by type: the name before its next page, and what is wrong.
  private final Map<String, String> positions = new HashMap<>();
  private final SortedMap<String, String> problems = new TreeMap<>();

  OutdatedViews(WorkerTypes types) {
    this.types = types;
  }

  /** One line for each outdated type. It logs the new ones. */
  synchronized List<String> check(WorkerStore store) throws StoreException {
    for (String alias : types.aliases()) {
      WorkerType<?, ?, ?> type = types.get(alias);
      if (type != null && type.traits().view().isPresent()) {
        findOutdated(store, type)
            .ifPresentOrElse(name -> add(alias, name), () -> problems.remove(alias));
      }
    }
    return List.copyOf(problems.values());
  }

  private void add(String alias, ProcessName example) {
    String problem =
        "roster_states has an outdated record or none for %s, and maybe for others; run 'roster workers fill-view %s' once all nodes have the same code"
            .formatted(example, alias);
    if (problems.put(alias, problem) == null) {
      LOG.warn("worker type {}: {}", alias, problem);
    }
  }

  private Optional<ProcessName> findOutdated(WorkerStore store, WorkerType<?, ?, ?> type)
      throws StoreException {
    String alias = type.alias();
    List<Listed> page = store.scan(alias, positions.getOrDefault(alias, ""), PAGE);
    List<Load> loads = loadsOf(store, alias, page);
    List<Row> rows = loads.isEmpty() ? List.of() : store.load(loads);
    for (int i = 0; i < rows.size(); i++) {
      if (isOutdated(type, rows.get(i))) {
        return Optional.of(loads.get(i).name());
      }
    }
    positions.put(alias, page.size() < PAGE ? "" : page.getLast().name().value());
    return Optional.empty();
  }

  /** The rows that are small enough, up to the size of one batch. */
  private static List<Load> loadsOf(WorkerStore store, String alias, List<Listed> page)
      throws StoreException {
    var all = new ArrayList<Load>();
    for (Listed row : Iterables.filter(page, it -> !it.isDeleted())) {
      var shard = ShardId.of(alias, row.name(), store.shardsPerType());
      all.add(new Load(Ownership.unopened(shard), row.name(), false));
    }
    List<Long> sizes = all.isEmpty() ? List.of() : store.sizes(all);
    var chosen = new ArrayList<Load>();
    long bytes = 0;
    for (int i = 0; i < all.size() && bytes < WorkerStore.BATCH_BYTES_MAX; i++) {
      if (sizes.get(i) <= ROW_BYTES_MAX) {
        bytes += sizes.get(i);
        chosen.add(all.get(i));
      }
    }
    return chosen;
  }

  private <S> boolean isOutdated(WorkerType<S, ?, ?> type, Row loaded) {
    try {
      RowBytes row = loaded.state().map(RowBytes::decode).orElse(null);
      StateSnapshot stored = row == null ? null : StateSnapshot.of(row).orElse(null);
      if (row == null || stored == null) {
        return false;
      }
      String json = jsonOf(type, types.codec().decodeState(type, stored));
      String view = row.view().toStringUtf8();
      return view.isEmpty() || !JsonView.isSame(view.substring(view.indexOf(' ') + 1), json);
    } catch (CodecException | RuntimeException _) {
      return false; // the start of its worker reports a state that cannot be read
    }
  }

  /** Empty if the function fails, like the stored view. */
  private <S> String jsonOf(WorkerType<S, ?, ?> type, S state) {
    try {
      return types.codec().views().write(type.traits().view().orElseThrow().derive().apply(state));
    } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError _) {
      return "";
    }
  }
}
