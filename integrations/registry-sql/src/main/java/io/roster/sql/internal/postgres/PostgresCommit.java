package io.roster.sql.internal.postgres;

import static io.roster.node.fleet.internal.store.Change.Result.COMMITTED;
import static io.roster.node.fleet.internal.store.Change.Result.CONFLICT;
import static io.roster.node.fleet.internal.store.Change.Result.FENCED;

import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.sql.internal.backend.ClusterKey;
import io.roster.sql.internal.backend.Columns;
import io.roster.sql.internal.backend.IndexColumns;
import io.roster.sql.internal.backend.RowPatches;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The arguments and the result of the function {@code roster_commit}. Each ownership is sent once,
 * and a confirmation is only its ownership.
 */
final class PostgresCommit {

  static final String FUNCTION = "roster_commit";

  private static final int UPDATE = 1;
  private static final int INSERT = 2;
  private static final int STORE = 3;
  private static final int ERASE = 4;
  private static final int DELETE = 5;
  private static final int WHOLE_BESIDE = 6;
  private static final int PATCH = 7;

  private final List<Change> changes;
  private final List<Change> writes;
  private final IndexColumns[] indexes;
  private final int[] kind;

  /** In the lock order. */
  private final List<Ownership> ownerships;

  /** The position of each ownership. In SQL, the first is 1. */
  private final Map<Ownership, Integer> numbers = new HashMap<>();

  PostgresCommit(List<Change> changes) {
    this.changes = changes;
    writes = new ArrayList<>(changes);
    writes.removeIf(change -> change.kind() == Change.Kind.CONFIRM);
    indexes = new IndexColumns[writes.size()];
    kind = new int[indexes.length];
    for (int i = 0; i < kind.length; i++) {
      indexes[i] = IndexColumns.of(writes.get(i));
      kind[i] = kindOf(writes.get(i), indexes[i].labels());
    }
    changes.forEach(change -> numbers.put(change.ownership(), 0));
    ownerships = new ArrayList<>(numbers.keySet());
    ownerships.sort(Comparator.comparing(Ownership::shard));
    for (int i = 0; i < ownerships.size(); i++) {
      numbers.put(ownerships.get(i), i + 1);
    }
  }

  /** Whether it suits {@link PostgresUpdates}. */
  boolean onlyUpdates() {
    return kind.length > 0 && Arrays.stream(kind).allMatch(it -> it == UPDATE);
  }

  long bytes() {
    long bytes = 0;
    for (Change write : writes) {
      bytes += write.bytes();
    }
    return bytes;
  }

  Object[] parameters(ClusterKey cluster) {
    var shard = new String[ownerships.size()];
    var part = new int[shard.length];
    var typeKey = new long[shard.length];
    var generation = new long[shard.length];
    var term = new long[shard.length];
    var owner = new String[shard.length];
    var inserts = new int[shard.length];
    for (int i = 0; i < shard.length; i++) {
      Ownership ownership = ownerships.get(i);
      boolean isSameType = i > 0 && ownerships.get(i - 1).type().equals(ownership.type());
      shard[i] = ownership.shard().name();
      part[i] = ownership.shard().index();
      typeKey[i] = isSameType ? typeKey[i - 1] : cluster.typeKey(ownership.type());
      generation[i] = ownership.generation();
      term[i] = ownership.term();
      boolean isSameOwner = i > 0 && ownerships.get(i - 1).owner().equals(ownership.owner());
      owner[i] = isSameOwner ? owner[i - 1] : Columns.owner(ownership);
    }
    var ownership = new int[writes.size()];
    var name = new String[ownership.length];
    var base = new long[ownership.length];
    var state = new byte[ownership.length][];
    var due = new long[ownership.length];
    @Nullable String[] labels = new String[ownership.length];
    int indexed = 0;
    var mergedBy = new ArrayList<Integer>();
    var merged = new ArrayList<@Nullable String>();
    @Nullable String[] views = new String[ownership.length];
    int viewed = 0;
    for (int i = 0; i < ownership.length; i++) {
      Change write = writes.get(i);
      ownership[i] = Objects.requireNonNull(numbers.get(write.ownership()));
      IndexColumns index = indexes[i];
      name[i] = write.name().value();
      base[i] = write.base();
      state[i] = RowPatches.inRow(write).concat(RowPatches.beside(write)).toByteArray();
      due[i] = index.dueMillis();
      labels[i] = index.labelsText();
      indexed = due[i] == 0 && labels[i] == null ? indexed : i + 1;
      views[i] = index.view();
      viewed = views[i] == null ? viewed : i + 1;
      if (kind[i] == INSERT) {
        inserts[ownership[i] - 1]++;
      } else if (write.kind() == Change.Kind.PUT) {
        mergedBy.addAll(Collections.nCopies(write.merged().size(), i + 1));
        merged.addAll(write.merged());
      }
    }
    for (int i = 0; i < viewed; i++) {
      merged.add(views[i]);
    }
    return new Object[] {
      cluster.id(),
      shard,
      part,
      typeKey,
      generation,
      term,
      owner,
      inserts,
      ownership,
      kind,
      name,
      base,
      state,
      Arrays.copyOf(due, indexed),
      Arrays.copyOf(labels, indexed),
      Ints.toArray(mergedBy),
      merged.toArray(String[]::new)
    };
  }

  private static int kindOf(Change write, List<String> labels) {
    if (write.patch().isPresent()) {
      return write.isWhole() ? WHOLE_BESIDE : PATCH;
    }
    return switch (write.kind()) {
      case PUT ->
          !write.merged().isEmpty() || relabels(write, labels)
              ? STORE
              : write.base() == 0 ? INSERT : UPDATE;
      case ERASE -> ERASE;
      case DELETE -> DELETE;
      case CONFIRM -> throw new AssertionError("a confirmation is not a write");
    };
  }

  /**
   * If an update is wrongly taken to keep its labels, the function notices it, and takes longer.
   */
  private static boolean relabels(Change put, List<String> labels) {
    return put.base() == 0
        ? !labels.isEmpty()
        : put.before().filter(it -> !RowBytes.indexOf(it).labels().equals(labels)).isPresent();
  }

  List<Change.Result> results(Integer[] problems) {
    if (problems.length == 0) {
      return Collections.nCopies(changes.size(), COMMITTED);
    }
    var fenced = new HashSet<Ownership>();
    Set<Change> conflicts = Sets.newIdentityHashSet();
    for (int problem : problems) {
      if (problem < 0) {
        fenced.add(ownerships.get(-problem - 1));
      } else {
        conflicts.add(writes.get(problem - 1));
      }
    }
    return changes.stream()
        .map(
            it ->
                fenced.contains(it.ownership())
                    ? FENCED
                    : conflicts.contains(it) ? CONFLICT : COMMITTED)
        .toList();
  }
}
