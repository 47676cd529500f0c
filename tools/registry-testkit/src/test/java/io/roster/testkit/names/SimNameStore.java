package io.roster.testkit.names;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A name store that can fail, lose replies and records, split and merge. */
final class SimNameStore {
  double unavailableRate;
  double lostReplyRate;
  int lostReplyMillis = 1;

  /** The share of records lost in each split or merge. */
  double lostRecordRate;

  private final NamesSim cluster;
  private final RandomGenerator random;
  private final Map<String, Side> sides = new HashMap<>();

  private record Side(List<String> members, Map<ProcessName, StoredName> records) {}

  SimNameStore(NamesSim cluster) {
    this.cluster = cluster;
    this.random = cluster.simulation.fork();
  }

  /** Splits and merges the store so that each group of nodes shares one set of records. */
  void regroup(Collection<List<String>> groups) {
    for (var members : groups) {
      var merged = new HashMap<ProcessName, StoredName>();
      members.forEach(
          node ->
              records(node)
                  .forEach((name, stored) -> merged.merge(name, stored, StoredName::join)));
      merged.keySet().removeIf(_ -> random.nextDouble() < lostRecordRate);
      members.forEach(node -> sides.put(node, new Side(members, merged)));
    }
  }

  Map<ProcessName, StoredName> records(String node) {
    return side(node).records;
  }

  Optional<StoredName> read(String node, ProcessName name) {
    return Optional.ofNullable(records(node).get(name));
  }

  List<StoredName.Held> scan(String node) {
    return records(node).values().stream()
        .filter(StoredName::isHeld)
        .map(StoredName.Held.class::cast)
        .toList();
  }

  void submit(SimNameNode node, StoreOperation operation, Consumer<StoreAnswer> done) {
    cluster.after(random.nextInt(1, 6), () -> apply(node.name(), operation, done));
  }

  private void apply(String node, StoreOperation operation, Consumer<StoreAnswer> done) {
    var name = operation.name();
    var members = side(node).members;
    if (!cluster.isSameSide(node, members.get(Math.floorMod(name.hashCode(), members.size())))) {
      cluster.after(3_000, () -> done.accept(new StoreAnswer.Indeterminate("timed out")));
      return;
    }
    if (random.nextDouble() < unavailableRate) {
      done.accept(new StoreAnswer.Unavailable("simulated"));
      return;
    }
    var applied = operation.apply(read(node, name));
    applied.next().ifPresent(next -> records(node).put(name, next));
    if (random.nextDouble() < lostReplyRate) {
      cluster.after(lostReplyMillis, () -> done.accept(new StoreAnswer.Indeterminate("lost")));
    } else {
      cluster.after(random.nextInt(1, 6), () -> done.accept(applied.answer()));
    }
  }

  private Side side(String node) {
    return sides.computeIfAbsent(node, _ -> new Side(List.of(node), new HashMap<>()));
  }
}
