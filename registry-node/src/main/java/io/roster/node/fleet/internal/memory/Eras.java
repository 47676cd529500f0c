package io.roster.node.fleet.internal.memory;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.fleet.internal.side.MajoritySide;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.proto.memory.wire.MemoryCommand;
import io.roster.proto.memory.wire.MemoryMark;
import io.roster.proto.memory.wire.MemoryOutcome;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the workers of exclusive types use the store only while it has their newest states.
 * Thread-safe.
 *
 * <p>A write is confirmed when all copies on the store's members have it. So a copy can only fall
 * behind after its node was dropped. An era is a time in which no member is dropped. Before the
 * majority confirms a write without a former member, it numbers a new era in three rounds over all
 * partitions:
 *
 * <ol>
 *   <li>A survey shows that the remaining members answer.
 *   <li>Each partition records the era and its members.
 *   <li>Each partition records that all have that era, as its floor.
 * </ol>
 *
 * <p>The next majority includes one of these members, and so learns the floor. A copy from an era
 * below it counts as lost. If the nodes that could tell the floor have all failed, the store is in
 * doubt.
 *
 * <p>That member may have restarted. So a majority also saves the era before it confirms a write,
 * and a starting node tells the store its saved era before it counts for a majority.
 */
public final class Eras {

  /** An era of the store that was founded at {@code born}. */
  public record Known(long born, long number) {}

  /** Where an era outlasts its node. */
  public interface Disk {
    Optional<Known> read();

    /** Blocks briefly, and returns false if that was not long enough or the write has failed. */
    boolean save(Known era);
  }

  /**
   * An era that all partitions have, and the {@link MajoritySide#spell} in which it was seen.
   *
   * @param since the first era after the last drop of a member, which must be saved
   */
  record Era(long number, long since, long spell, Set<NodeId> members, Set<String> outsiders) {

    /** Whether none of its nodes was dropped. */
    boolean isWithin(Set<NodeId> membersNow, Supplier<Set<String>> outsidersNow) {
      return membersNow.containsAll(members)
          && (outsiders.isEmpty() || outsidersNow.get().containsAll(outsiders));
    }
  }

  /**
   * The side of a node before a survey.
   *
   * @param outsiders no members, but their copies get the era. So their drop ends it too.
   */
  record View(MajoritySide side, long spell, Set<NodeId> members, Set<String> outsiders) {}

  private final Census census;

  /** The members that have left in order, and so have not continued elsewhere. */
  private final Set<NodeId> left = ConcurrentHashMap.newKeySet();

  private volatile @Nullable MajoritySide side;
  private volatile Predicate<String> isExclusive = _ -> false;
  private volatile @Nullable Era current;
  private volatile @Nullable View surveyed;
  private volatile @Nullable Disk disk;
  private volatile boolean isUnsaved;

  /** From the disk, until the store has been told. */
  private volatile @Nullable Known remembered;

  Eras(Census census) {
    this.census = census;
  }

  /** Until this call, no type is exclusive. {@code isExclusive} takes an alias, on any thread. */
  public void follow(MajoritySide side, Predicate<String> isExclusive) {
    this.side = side;
    this.isExclusive = isExclusive;
  }

  /** Call it before the first survey. */
  public void keepOn(Disk disk) {
    this.disk = disk;
    remembered = disk.read().orElse(null);
  }

  /** Tells the store the era of this node's last run, once. Returns a later survey if so. */
  Optional<List<MemoryOutcome>> recall() throws StoreException {
    Known last = remembered;
    if (last == null) {
      return Optional.empty();
    }
    var survey = stamp(MemoryMark.newBuilder().setBorn(last.born).setFloor(last.number).build());
    remembered = null;
    return Optional.of(survey);
  }

  public void onLeft(NodeId node) {
    left.add(node);
  }

  /** Whether the members, the majority or the era have changed since the last survey. */
  public boolean needsSurvey() {
    return view().filter(now -> !now.equals(surveyed) || shouldSaveSoon(now.side)).isPresent();
  }

  /** A disk can stay full for long, so its node hurries only while writes wait for the era. */
  private boolean shouldSaveSoon(MajoritySide majority) {
    Era era = current;
    return era != null && (isUnsaved ? majority.savedEra() < era.since : majority.lacksEra());
  }

  /** Why this node's side must not decide about lost states. */
  public Optional<String> refusal() {
    return Optional.ofNullable(side).flatMap(MajoritySide::refusal);
  }

  /** Empty without a majority. */
  Optional<View> view() {
    return Optional.ofNullable(side)
        .map(
            it -> new View(it, it.spell(), Set.copyOf(it.holders()), census.partitions.outsiders()))
        .filter(it -> it.side.backs(it.members));
  }

  /**
   * Begins an era if the marks of a survey call for one. Blocks.
   *
   * @param before the view before that survey
   * @param acceptsLoss whether to continue in spite of a doubt
   * @return a later survey, if partitions have changed
   */
  Optional<List<MemoryOutcome>> update(
      View before, List<MemoryMark> marks, long nowMicros, boolean acceptsLoss)
      throws StoreException {
    if (!view().equals(Optional.of(before))) {
      return Optional.empty();
    }
    MemoryMark newest = Collections.max(marks, Comparator.comparingLong(MemoryMark::getEra));
    Set<NodeId> former = Facts.membersOf(newest);
    left.retainAll(Sets.union(former, before.members));
    // Release 7 records no eras, so none of its partitions must count as behind.
    boolean isMixed = !before.side.haveEras(before.members);
    Set<NodeId> members = isMixed ? Set.of() : before.members;
    Optional<String> doubt = isMixed || acceptsLoss ? Optional.empty() : doubt(before, former);
    long era = newest.getEra();
    boolean isSettled =
        isMixed
            ? before.equals(surveyed) && marks.stream().allMatch(it -> it.getMembersCount() == 0)
            : former.equals(members) && marks.stream().allMatch(it -> isIn(it, newest.getEra()));
    Optional<List<MemoryOutcome>> stamped = Optional.empty();
    // Another node may have left a member out of the marks while that still got every write.
    Era last = current;
    boolean hasDropped = last != null && !last.isWithin(before.members, before::outsiders);
    if (doubt.isEmpty() && (hasDropped || !isSettled)) {
      // A restarted node may remember a later era than these copies and this clock have reached.
      long lostIn = marks.stream().mapToLong(MemoryMark::getLostIn).max().orElseThrow();
      era = Math.max(Math.max(era, lostIn) + 1, nowMicros);
      long floor = marks.stream().mapToLong(MemoryMark::getFloor).max().orElseThrow();
      var _ = stamp(Facts.markOf(era, isMixed ? 0 : floor, members));
      stamped = Optional.of(stamp(Facts.markOf(era, isMixed ? 0 : era, members)));
    }
    era = Math.max(1, era);
    boolean continues = last != null && !hasDropped && last.spell == before.spell;
    long since = last != null && continues ? Math.min(last.since, era) : era;
    current =
        doubt.isEmpty()
            ? new Era(era, since, before.spell, before.members, before.outsiders)
            : null;
    surveyed = before;
    before.side.onVerdict(before.spell, doubt.isEmpty() ? era : 0, since, doubt);
    isUnsaved = doubt.isEmpty() && !isMixed && !save(era);
    if (isUnsaved) {
      before.side.onUnsaved();
    } else if (doubt.isEmpty()) {
      before.side.onSaved(era);
    }
    return stamped;
  }

  /** While the states of an earlier store are missing, a node keeps the era of that store. */
  private boolean save(long era) {
    Disk to = disk;
    return to == null || census.missing().isPresent() || to.save(new Known(census.born(), era));
  }

  private static boolean isIn(MemoryMark mark, long era) {
    return era != 0 && mark.getEra() == era && mark.getFloor() == era && mark.getLostIn() <= era;
  }

  private List<MemoryOutcome> stamp(MemoryMark era) throws StoreException {
    var command = census.command(MemoryCommand.Kind.SURVEY).addFacts(Facts.of(era));
    return census.call(Census.toAll(command));
  }

  /** No other side has worked while this node has kept the majority. */
  private Optional<String> doubt(View now, Set<NodeId> former) {
    Era last = current;
    Set<NodeId> missing =
        former.stream()
            .filter(it -> !now.members.contains(it) && !left.contains(it))
            .collect(toSet());
    Set<NodeName> rivals = now.side.rivals(missing, former.size(), now.members);
    if ((last != null && last.spell == now.spell) || rivals.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "the memory store may lack the last writes of the nodes %s: if they have stopped, run 'roster workers accept-loss' to continue with the states that are left"
            .formatted(rivals.stream().map(NodeName::value).collect(joining(", "))));
  }

  // The commands of workers

  /** What a command for a worker of this type carries: zero unless the type is exclusive. */
  long numberFor(String type) {
    Era era = current;
    return isExclusive.test(type) ? (era == null ? 1 : era.number) : 0;
  }

  /** Whether a command may be sent. It is cheap, and {@link #check} is exact. */
  boolean maySend(MemoryCommand command) {
    return command.getValue().getEra() == 0 || isCurrent(_ -> true);
  }

  /** Withholds an outcome if a member has been dropped since the command's era began. */
  MemoryOutcome check(MemoryCommand command, MemoryOutcome outcome) {
    long sent = command.getValue().getEra();
    MajoritySide majority = side;
    boolean counts =
        sent == 0
            || Census.hasFailed(outcome)
            || (majority != null
                && isCurrent(it -> it.isWithin(majority.holders(), census.partitions::outsiders)));
    return counts ? outcome : withheld(MemoryOutcome.Result.UNKNOWN);
  }

  private boolean isCurrent(Predicate<Era> also) {
    Era era = current;
    MajoritySide majority = side;
    return era != null
        && majority != null
        && era.spell == majority.spell()
        && era.since <= majority.savedEra()
        && also.test(era);
  }

  /** The outcome of a command for an exclusive type between two eras. */
  public static MemoryOutcome withheld(MemoryOutcome.Result result) {
    return PartitionCalls.failure(
        result, "the memory store has no majority that is known to have the newest states");
  }
}
