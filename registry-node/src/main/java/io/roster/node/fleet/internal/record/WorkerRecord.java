package io.roster.node.fleet.internal.record;

import static java.util.Comparator.comparing;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/*
 * Copies of a record are joined like the values of a store with version vectors. Its states are the
 * latest one and the branches. The ancestry names every write that went into one of them. So a state
 * that only one copy has is new if the other copy does not know its last write, and otherwise has been
 * replaced or merged there.
 */

/**
 * What the cluster stores about one worker.
 *
 * <p>The ancestry tells apart what otherwise looks the same after a pause or a split: if one of two
 * copies continues the other, it replaces it and nothing is lost. If both were written
 * independently, both are kept until the worker's type has merged them or an operator has looked.
 *
 * @param name the worker
 * @param generation which declaration of the worker this is: stopping a worker and starting it
 *     again begins a new generation, which does not continue the old state
 * @param epoch the latest opening; the only one that may write
 * @param version counts the writes of all epochs; {@link Long#MAX_VALUE} if the worker has ended,
 *     so that a late write cannot bring it back
 * @param status whether somebody has it open
 * @param ancestry the other epochs whose writes are known here, the latest last; the oldest are
 *     forgotten
 * @param state the encoded state; empty until it is first written
 * @param writer the epoch that wrote the state; empty if there is no state, or if a branch
 *     continues it
 * @param branches states that were written independently in another part of a split cluster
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

  /** How many other epochs are remembered. */
  static final int ANCESTRY_MAX = 64;

  private static final Comparator<WorkerRecord> LATER_LAST =
      Comparator.comparing(WorkerRecord::epoch).thenComparingLong(WorkerRecord::version);

  /** Whether somebody has the record open. */
  public enum Status {
    /** The process of the latest epoch runs, or its node has failed. */
    OPEN,
    /** The process has ended and another may continue. */
    CLOSED,
    /** The worker has ended for good. Kept so that an old copy cannot bring it back. */
    ENDED
  }

  /**
   * Another epoch.
   *
   * @param epoch which one
   * @param version its last write that is known here
   */
  public record Ancestor(Epoch epoch, long version) {}

  /**
   * A state that was written independently.
   *
   * @param epoch who wrote it
   * @param version its last write
   * @param state the encoded state
   * @param isKept whether the type could not merge it, so that it is kept for an operator
   */
  public record Branch(Epoch epoch, long version, ByteString state, boolean isKept) {

    private boolean isSameWrite(Branch other) {
      return epoch.equals(other.epoch) && version == other.version;
    }

    private Branch kept(boolean isKeptNow) {
      return new Branch(epoch, version, state, isKept || isKeptNow);
    }
  }

  /** Copies the lists. */
  public WorkerRecord {
    ancestry = List.copyOf(ancestry);
    branches = List.copyOf(branches);
  }

  /** The record of a worker that starts for the first time. */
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

  /**
   * Whether this record knows the write {@code version} of {@code by}: its state or a branch
   * continues it, or has been merged with it.
   */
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

  /** The record after {@code next} has opened it. */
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

  /**
   * The record after its next write.
   *
   * @param next the new state
   * @param merged the branches that are part of the state now
   * @param kept the branches that cannot be merged
   */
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

  /** The record after states of another part of the cluster have come to it. */
  public WorkerRecord joinedBy(List<Branch> added) {
    List<Epoch> epochs = added.stream().map(Branch::epoch).toList();
    return with(
        latest(
            Stream.concat(
                ancestry.stream(), added.stream().map(b -> new Ancestor(b.epoch, b.version)))),
        Stream.concat(
                branches.stream().filter(branch -> !epochs.contains(branch.epoch)), added.stream())
            .toList());
  }

  /** Whether a branch is kept for an operator. */
  public boolean hasKept() {
    return branches.stream().anyMatch(Branch::isKept);
  }

  /** The record without a branch that was kept. */
  WorkerRecord without(Epoch branch) {
    return with(
        ancestry, branches.stream().filter(b -> !b.isKept || !b.epoch.equals(branch)).toList());
  }

  private WorkerRecord with(List<Ancestor> nextAncestry, List<Branch> nextBranches) {
    return new WorkerRecord(
        name, generation, epoch, version, status, nextAncestry, state, writer, nextBranches);
  }

  /** The record after its process has ended, but the worker has not. */
  public WorkerRecord closed() {
    return new WorkerRecord(
        name, generation, epoch, version, Status.CLOSED, ancestry, state, writer, branches);
  }

  /** The record after the worker has ended for good. It has no state. */
  WorkerRecord ended() {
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

  /**
   * Joins two copies of a record. The result does not depend on the order in which copies are
   * joined, and joining a copy again changes nothing.
   */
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

  /** The states here that {@code other} has too, or does not know. */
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
