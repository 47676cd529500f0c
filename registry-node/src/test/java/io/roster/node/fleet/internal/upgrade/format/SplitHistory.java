package io.roster.node.fleet.internal.upgrade.format;

import static io.roster.node.fleet.internal.upgrade.format.Records.NAME;
import static io.roster.node.fleet.internal.upgrade.format.Records.epoch;
import static io.roster.node.fleet.internal.upgrade.format.Records.state;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.node.fleet.internal.store.StateChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One worker in a cluster that splits and heals at random. Each part has a copy of the record and a
 * process that writes to it. The state is a set of numbers; every write adds one.
 */
final class SplitHistory {

  private static final int PARTS = 3;

  private final SplittableRandom random;
  private final WorkerRecord[] copies = new WorkerRecord[PARTS];

  /** What the process of each part knows; none if it has ended. */
  private final @Nullable WorkerRecord[] processes = new WorkerRecord[PARTS];

  private final List<WorkerRecord> seen = new ArrayList<>();
  private final List<List<RecordOperation>> applied = new ArrayList<>();
  private final Set<String> answered = new TreeSet<>();
  private long epochs = 1;
  private int numbers;

  SplitHistory(SplittableRandom random) {
    this.random = random;
    var first = WorkerRecord.blank(NAME, 1, epoch(epochs));
    Arrays.fill(copies, first);
    processes[0] = first;
    for (int i = 0; i < PARTS; i++) {
      applied.add(new ArrayList<>());
    }
  }

  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      int part = random.nextInt(PARTS);
      switch (random.nextInt(8)) {
        case 0 -> open(part);
        case 1 -> close(part);
        case 2 -> heal(part, random.nextInt(PARTS));
        default -> write(part);
      }
      seen.add(copies[part]);
    }
  }

  WorkerRecord anyCopy() {
    return seen.get(random.nextInt(seen.size()));
  }

  Set<String> answered() {
    return answered;
  }

  /** The numbers in the state once all copies are joined and all branches merged. */
  Set<String> merged() {
    for (int i = 1; i < PARTS; i++) {
      heal(0, i);
    }
    open(0);
    write(0);
    write(0);
    assertThat(copies[0].branches()).isEmpty();
    return numbers(copies[0].state());
  }

  /** Applies an operation again that took effect before. */
  void repeatLate() {
    int part = random.nextInt(PARTS);
    if (!applied.get(part).isEmpty()) {
      var operation = applied.get(part).get(random.nextInt(applied.get(part).size()));
      var next = operation.apply(Optional.of(copies[part])).next();
      assertThat(next.orElse(copies[part])).as("after " + operation).isEqualTo(copies[part]);
    }
  }

  private RecordAnswer apply(int part, RecordOperation operation) {
    var result = operation.apply(Optional.of(copies[part]));
    copies[part] = result.next().orElse(copies[part]);
    if (result.next().isPresent()) {
      applied.get(part).add(operation);
      assertThat(operation.apply(result.next()).answer()).isEqualTo(result.answer());
    }
    return result.answer();
  }

  private void open(int part) {
    var open =
        new RecordOperation.Open(
            NAME, 1, false, Optional.of(copies[part].epoch()), 0, epoch(++epochs));
    if (apply(part, open) instanceof RecordAnswer.Opened(WorkerRecord record)) {
      processes[part] = record;
    }
  }

  private void close(int part) {
    var process = processes[part];
    if (process != null) {
      apply(part, new RecordOperation.Close(NAME, process.epoch(), false));
      processes[part] = null;
    }
  }

  private void heal(int part, int other) {
    copies[part] = WorkerRecord.join(copies[part], copies[other]);
    copies[other] = copies[part];
  }

  private void write(int part) {
    var process = processes[part];
    if (process == null) {
      return;
    }
    var confirm = new RecordOperation.Confirm(NAME, process.epoch(), process.version());
    switch (apply(part, confirm)) {
      case RecordAnswer.Stored(long _, var unmerged) -> write(part, process, unmerged);
      case RecordAnswer.Outdated() -> open(part);
      default -> processes[part] = null;
    }
  }

  private void write(int part, WorkerRecord process, List<WorkerRecord.Branch> unmerged) {
    var next = numbers(process.state());
    unmerged.forEach(branch -> next.addAll(numbers(Optional.of(branch.state()))));
    String number = String.valueOf(++numbers);
    next.add(number);
    ByteString state = state(String.join(" ", next));
    var merged = unmerged.stream().map(WorkerRecord.Branch::epoch).toList();
    var change = StateChange.between(process.state().orElse(ByteString.EMPTY), state);
    long version = process.version() + 1;
    var answer =
        apply(
            part,
            new RecordOperation.Write(NAME, process.epoch(), version, change, merged, List.of()));
    assertThat(answer).isEqualTo(new RecordAnswer.Stored(version, List.of()));
    processes[part] = copies[part];
    answered.add(number);
  }

  private static Set<String> numbers(Optional<ByteString> state) {
    return state.stream()
        .flatMap(bytes -> Arrays.stream(bytes.toStringUtf8().split(" ")))
        .filter(number -> !number.isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
