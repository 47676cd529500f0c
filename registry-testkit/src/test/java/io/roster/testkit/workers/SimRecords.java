package io.roster.testkit.workers;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.WorkerRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Models the record store. Each group of nodes has its own records, which are joined when groups
 * merge.
 */
final class SimRecords {

  /** Two copies have every acknowledged write; the third may lack the latest. */
  private static final int CURRENT_COPIES = 2;

  private static final int COPIES = 3;
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);
  private static final int TRIES_MAX = 60;

  /**
   * Nodes that share a store. The store does not serve an expelled group. It serves a side of a
   * split for a short time after the heal, even if that side is no majority.
   */
  record Group(List<NodeId> members, boolean isMajority, boolean serves) {}

  private static final class Entry {
    private WorkerRecord latest;
    private WorkerRecord before;
    private final List<NodeId> copies;

    Entry(WorkerRecord record, List<NodeId> copies) {
      this.latest = record;
      this.before = record;
      this.copies = copies;
    }
  }

  private final WorkersSim cluster;
  private final RandomGenerator random;
  private Map<Group, Map<ProcessName, Entry>> groups = new LinkedHashMap<>();

  /** The share of operations that fail. */
  private double failureRate;

  SimRecords(WorkersSim cluster) {
    this.cluster = cluster;
    this.random = cluster.simulation().fork();
  }

  void failureRate(double share) {
    failureRate = share;
  }

  void submit(SimHost from, RecordOperation operation, Consumer<RecordAnswer> done) {
    cluster.simulation().after(delay(), () -> arrive(from, operation, done, 0));
  }

  private void arrive(
      SimHost from, RecordOperation operation, Consumer<RecordAnswer> done, int tries) {
    if (!serves(from.id())) {
      answer(from, new RecordAnswer.Unavailable("not a member"), done);
    } else if (!isReached(from, operation.name())) {
      if (tries < TRIES_MAX) {
        cluster.simulation().after(RETRY_DELAY, () -> arrive(from, operation, done, tries + 1));
      } else {
        answer(from, new RecordAnswer.Indeterminate("no answer"), done);
      }
    } else if (random.nextDouble() < failureRate) {
      fail(from, operation, done);
    } else {
      answer(from, apply(from, operation), done);
    }
  }

  private void fail(SimHost from, RecordOperation operation, Consumer<RecordAnswer> done) {
    var unknown = new RecordAnswer.Indeterminate("injected");
    switch (random.nextInt(6)) {
      case 0 -> answer(from, new RecordAnswer.Unavailable("injected"), done);
      case 1 -> answer(from, unknown, done);
      case 2 -> {
        apply(from, operation);
        answer(from, unknown, done);
      }
      case 3 -> {
        // The operation takes effect after its caller has timed out.
        answer(from, unknown, done);
        cluster
            .simulation()
            .after(Duration.ofMillis(random.nextInt(3_000)), () -> late(from, operation));
      }
      case 4 -> {
        apply(from, operation);
        answer(from, apply(from, operation), done);
      }
      default -> {
        RecordAnswer late = apply(from, operation);
        var delay = Duration.ofMillis(random.nextInt(2_000));
        cluster.simulation().after(delay, () -> answer(from, late, done));
      }
    }
  }

  private void late(SimHost from, RecordOperation operation) {
    if (serves(from.id())) {
      cluster.note(() -> "late:");
      apply(from, operation);
    }
  }

  private void answer(SimHost from, RecordAnswer answer, Consumer<RecordAnswer> done) {
    cluster.simulation().after(delay(), () -> from.scheduler().execute(() -> done.accept(answer)));
  }

  private RecordAnswer apply(SimHost from, RecordOperation operation) {
    var records = group(from.id()).orElseThrow().getValue();
    Entry entry = records.get(operation.name());
    RecordOperation.Applied applied =
        operation.apply(Optional.ofNullable(entry).map(found -> found.latest));
    if (applied.next().isPresent()) {
      WorkerRecord next = applied.next().get();
      if (entry == null) {
        records.put(operation.name(), new Entry(next, copies(group(from.id()).get().getKey())));
      } else {
        entry.before = entry.latest;
        entry.latest = next;
      }
    }
    cluster.note(() -> from + " " + operation + " -> " + applied.answer());
    return applied.answer();
  }

  /** Whether the synchronous copies are reachable. */
  private boolean isReached(SimHost from, ProcessName name) {
    Entry entry = group(from.id()).orElseThrow().getValue().get(name);
    return entry == null
        || entry.copies.stream()
            .limit(CURRENT_COPIES)
            .allMatch(copy -> copy.equals(from.id()) || cluster.reaches(from.id(), copy));
  }

  void regroup(Collection<Group> next) {
    if (List.copyOf(next).equals(List.copyOf(groups.keySet()))) {
      return;
    }
    cluster.note(() -> "store: " + next);
    var before = groups;
    groups = new LinkedHashMap<>();
    for (Group group : next) {
      var records = new LinkedHashMap<ProcessName, Entry>();
      before.forEach((_, theirs) -> theirs.values().forEach(entry -> take(entry, group, records)));
      groups.put(group, records);
    }
    cluster.hosts().stream()
        .filter(host -> !serves(before, host.id()) && serves(host.id()))
        .forEach(host -> host.scheduler().execute(host::repaired));
  }

  boolean isInMajority(NodeId node) {
    return group(node).filter(group -> group.getKey().isMajority()).isPresent();
  }

  boolean serves(NodeId node) {
    return serves(groups, node);
  }

  private static boolean serves(Map<Group, ?> groups, NodeId node) {
    return groups.keySet().stream()
        .anyMatch(group -> group.serves() && group.members().contains(node));
  }

  private void take(Entry entry, Group group, Map<ProcessName, Entry> records) {
    int copy = 0;
    while (copy < entry.copies.size() && !group.members().contains(entry.copies.get(copy))) {
      copy++;
    }
    if (copy == entry.copies.size()) {
      return;
    }
    boolean isCurrent = copy < CURRENT_COPIES || random.nextBoolean();
    WorkerRecord found = isCurrent ? entry.latest : entry.before;
    Entry known = records.get(found.name());
    WorkerRecord joined = known == null ? found : WorkerRecord.join(known.latest, found);
    records.put(found.name(), new Entry(joined, copies(group)));
    if (known != null) {
      cluster.simulation().after(delay(), () -> tellJoined(group, found.name()));
    }
  }

  private void tellJoined(Group group, ProcessName name) {
    cluster.hosts().stream()
        .filter(host -> group.members().contains(host.id()))
        .forEach(
            host ->
                host.scheduler()
                    .execute(() -> host.sendToWorker(name, new WorkerInput.Repaired())));
  }

  private List<NodeId> copies(Group group) {
    var members = new ArrayList<>(group.members());
    Collections.shuffle(members, Random.from(random));
    return List.copyOf(members.subList(0, Math.min(COPIES, members.size())));
  }

  /** Loses the latest write of a record, or all of it. */
  void lose(NodeId where, ProcessName name, boolean isAll) {
    group(where)
        .ifPresent(
            group -> {
              Entry entry = group.getValue().get(name);
              if (isAll) {
                group.getValue().remove(name);
              } else if (entry != null) {
                entry.latest = entry.before;
              }
            });
  }

  Optional<WorkerRecord> find(NodeId where, ProcessName name) {
    return group(where).map(group -> group.getValue().get(name)).map(entry -> entry.latest);
  }

  boolean isCutOff(NodeId node, NodeId by) {
    return group(by)
        .filter(group -> group.getKey().isMajority() && !group.getKey().members().contains(node))
        .isPresent();
  }

  private Optional<Map.Entry<Group, Map<ProcessName, Entry>>> group(NodeId member) {
    return groups.entrySet().stream()
        .filter(group -> group.getKey().members().contains(member))
        .findFirst();
  }

  private Duration delay() {
    return Duration.ofNanos(100_000 + random.nextInt(400_000));
  }
}
