package io.roster.node.fleet.internal.upgrade.format;

import static java.util.Comparator.comparing;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the cluster stores about one worker.
 *
 * <p>Copies are joined like values with version vectors. A state that only one copy has is new if
 * the other copy's ancestry lacks its last write. Otherwise the other copy has replaced or merged
 * it. Concurrent states remain as branches until the worker merges them or an operator discards
 * them.
 *
 * @param epoch the latest opening, and the only one that can write
 * @param version counts the writes of all epochs; {@link Long#MAX_VALUE} after the worker has
 *     ended, so that a late write cannot revive it
 * @param ancestry the most recent other epochs, in ascending order
 * @param state empty until the first write
 * @param writer the epoch that wrote the state; empty if there is no state or a branch continues it
 */
public record WorkerRecord(
    ProcessName name,
    long generation,
    Epoch epoch,
    long version,
    Status status,
    List<Ancestor> ancestry,
    Optional<ByteString> state,
    Optional<Epoch> writer,
    List<Branch> branches) {

  static final int ANCESTRY_MAX = 64;

  private static final Comparator<WorkerRecord> LATER_LAST =
      Comparator.comparing(WorkerRecord::epoch).thenComparingLong(WorkerRecord::version);

  public enum Status {
    /** The process of the latest epoch runs, or its node has failed. */
    OPEN,
    /** The process has exited, and another may continue. */
    CLOSED,
    /** A tombstone, which keeps old copies from reviving the worker. */
    ENDED
  }

  /** Another epoch and its last known write. */
  public record Ancestor(Epoch epoch, long version) {}

  /** A concurrent state. It is kept for an operator if the worker could not merge it. */
  public record Branch(Epoch epoch, long version, ByteString state, boolean isKept) {

    private boolean isSameWrite(Branch other) {
      return epoch.equals(other.epoch) && version == other.version;
    }

    private Branch kept(boolean isKeptNow) {
      return new Branch(epoch, version, state, isKept || isKeptNow);
    }
  }

  public WorkerRecord {
    ancestry = List.copyOf(ancestry);
    branches = List.copyOf(branches);
  }

  public static WorkerRecord blank(ProcessName name, long generation, Epoch epoch) {
    return new WorkerRecord(
        name,
        generation,
        epoch,
        0,
        Status.OPEN,
        List.of(),
        Optional.empty(),
        Optional.empty(),
        List.of());
  }

  /** Whether the state or a branch contains the given write. */
  public boolean includes(Epoch by, long version) {
    return lineage().anyMatch(known -> known.epoch.equals(by) && version <= known.version);
  }

  private Stream<Ancestor> lineage() {
    return Stream.concat(ancestry.stream(), Stream.of(new Ancestor(epoch, version)));
  }

  /** Whether a branch continues the state, so that the process has to load the branch instead. */
  boolean isOutdated() {
    return successor().isPresent();
  }

  private Optional<Branch> successor() {
    return writer.isPresent()
        ? Optional.empty()
        : branches.stream().filter(branch -> !branch.isKept).max(comparing(Branch::epoch));
  }

  /** The record as its next process would find it. */
  public WorkerRecord current() {
    return openedBy(epoch);
  }

  WorkerRecord openedBy(Epoch next) {
    Optional<Branch> newer = successor();
    return new WorkerRecord(
        name,
        generation,
        next,
        newer.map(Branch::version).orElse(version),
        Status.OPEN,
        latest(lineage()),
        newer.map(Branch::state).or(() -> state),
        newer.map(Branch::epoch).or(() -> writer),
        branches.stream().filter(branch -> !newer.equals(Optional.of(branch))).toList());
  }

  private static List<Ancestor> latest(Stream<Ancestor> known) {
    var versions = new TreeMap<Epoch, Long>();
    known.forEach(one -> versions.merge(one.epoch, one.version, Math::max));
    while (versions.size() > ANCESTRY_MAX) {
      versions.pollFirstEntry();
    }
    return versions.entrySet().stream()
        .map(entry -> new Ancestor(entry.getKey(), entry.getValue()))
        .toList();
  }

  public WorkerRecord written(ByteString next, List<Epoch> merged, List<Epoch> kept) {
    List<Branch> rest =
        branches.isEmpty()
            ? branches
            : branches.stream()
                .filter(branch -> !merged.contains(branch.epoch))
                .map(branch -> branch.kept(kept.contains(branch.epoch)))
                .toList();
    return new WorkerRecord(
        name,
        generation,
        epoch,
        version + 1,
        status,
        ancestry,
        Optional.of(next),
        Optional.of(epoch),
        rest);
  }

  public boolean hasKept() {
    return branches.stream().anyMatch(Branch::isKept);
  }

  WorkerRecord without(Epoch branch) {
    return with(
        ancestry, branches.stream().filter(b -> !b.isKept || !b.epoch.equals(branch)).toList());
  }

  private WorkerRecord with(List<Ancestor> nextAncestry, List<Branch> nextBranches) {
    return new WorkerRecord(
        name, generation, epoch, version, status, nextAncestry, state, writer, nextBranches);
  }

  public WorkerRecord closed() {
    return new WorkerRecord(
        name, generation, epoch, version, Status.CLOSED, ancestry, state, writer, branches);
  }

  public WorkerRecord ended() {
    return new WorkerRecord(
        name,
        generation,
        epoch,
        Long.MAX_VALUE,
        Status.ENDED,
        ancestry,
        Optional.empty(),
        Optional.empty(),
        List.of());
  }

  /** Joins two copies. The operation is commutative, associative and idempotent. */
  public static WorkerRecord join(WorkerRecord one, WorkerRecord other) {
    if (one.generation != other.generation) {
      return one.generation > other.generation ? one : other;
    }
    boolean isOneLater = LATER_LAST.compare(one, other) >= 0;
    WorkerRecord later = isOneLater ? one : other;
    WorkerRecord earlier = isOneLater ? other : one;
    boolean isClosed =
        later.epoch.equals(earlier.epoch) && earlier.status.compareTo(later.status) > 0;
    var states = new TreeMap<Epoch, Branch>();
    Stream.concat(one.statesBeside(other), other.statesBeside(one))
        .forEach(state -> states.merge(state.epoch, state, (a, b) -> a.kept(b.isKept)));
    Optional<Epoch> writer =
        later.own().filter(own -> states.remove(own.epoch, own)).map(Branch::epoch);
    return new WorkerRecord(
        later.name,
        later.generation,
        later.epoch,
        later.version,
        isClosed ? earlier.status : later.status,
        latest(
            Stream.concat(one.lineage(), other.lineage())
                .filter(known -> !known.epoch.equals(later.epoch))),
        later.state,
        writer,
        List.copyOf(states.values()));
  }

  /** The states that {@code other} either shares or has never seen. */
  private Stream<Branch> statesBeside(WorkerRecord other) {
    return states()
        .filter(
            mine ->
                !other.includes(mine.epoch, mine.version)
                    || other.states().anyMatch(mine::isSameWrite));
  }

  private Stream<Branch> states() {
    return Stream.concat(branches.stream(), own().stream());
  }

  private Optional<Branch> own() {
    return writer.flatMap(by -> state.map(bytes -> new Branch(by, version, bytes, false)));
  }
}
