package io.roster.node.log.internal.protocol;

import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.SpilledBytes;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.message.VoterId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A founding that rule 1 of {@code founding.pml} allows.
 *
 * @param voters those of the new log
 * @param founders the first is the chair
 * @param replaced all logs that the founders have, or that this one has seen
 * @param hasUnreadDisk whether a present voter cannot read its folder, which may have the only copy
 */
public record FoundingPlan(
    List<NodeName> voters, List<VoterDisk> founders, Lineage replaced, boolean hasUnreadDisk) {

  public static Optional<FoundingPlan> of(PresentVoters present) {
    Lineage seen = present.known.seen().lineage();
    List<NodeName> voters = present.known.voters();
    var founders =
        present.all().stream()
            .filter(it -> !seen.isEmpty() || it.voters().equals(voters))
            .flatMap(it -> it.disk().stream())
            .sorted(Comparator.comparing(it -> !voters.contains(it.id().name())))
            .toList();
    long count = founders.stream().filter(it -> voters.contains(it.id().name())).count();
    // At a first start, each voter with another wish counts against this one.
    long others = present.names().stream().filter(it -> !voters.contains(it)).count();
    boolean areEnough =
        seen.isEmpty()
            ? 2 * count > voters.size() + others
                && (count == voters.size() || present.known.isFirstStart)
            : count == voters.size() && present.absentWishes().isEmpty();
    if (!areEnough) {
      return Optional.empty();
    }
    VoterDisk newest = Collections.max(founders, VoterDisk.BY_PROGRESS);
    Lineage log = newest.lineage();
    boolean canContinue =
        newest.latest().isMajority(present::has)
            && log.includes(seen)
            && founders.stream().noneMatch(it -> it.hasRetired(log));
    if (canContinue || !present.disks().stream().allMatch(it -> log.includes(it.lineage()))) {
      return Optional.empty();
    }
    boolean hasUnread = present.all().stream().anyMatch(it -> it.disk().isEmpty());
    return Optional.of(new FoundingPlan(voters, founders, seen.with(log), hasUnread));
  }

  /** Whether there may have been an earlier log. */
  public boolean isAgain() {
    return hasUnreadDisk || !replaced.isEmpty();
  }

  /** Whether all voters of the list are there, and none knows an earlier log. */
  public boolean isFirstWithAll() {
    return !isAgain()
        && founders.size() == voters.size()
        && founders.stream().allMatch(it -> voters.contains(it.id().name()));
  }

  public VoterId chair() {
    return founders.getFirst().id();
  }

  public VoterDisk newest() {
    return Collections.max(founders, VoterDisk.BY_PROGRESS);
  }

  /** The first snapshot of the new log. */
  public LogSnapshot snapshot(long attempt, SpilledBytes image) {
    var seats =
        new Seats(1, voters.stream().map(VoterId::placeholder).toList(), List.of(), List.of());
    for (VoterDisk founder : founders) {
      seats = voters.contains(founder.id().name()) ? seats.with(founder.id(), true) : seats;
    }
    return new LogSnapshot(replaced.then(attempt), 1, 1, seats, image);
  }
}
