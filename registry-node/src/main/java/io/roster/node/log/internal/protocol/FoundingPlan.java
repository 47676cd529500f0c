package io.roster.node.log.internal.protocol;

import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.SpilledBytes;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.message.VoterId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A founding that rule 1 of {@code founding.pml} allows.
 *
 * @param founders by name; the first is the chair
 * @param hasUnreadDisk whether a present voter cannot read its folder, which may have the only copy
 */
public record FoundingPlan(List<NodeName> named, List<VoterDisk> founders, boolean hasUnreadDisk) {
  private static final Duration DELAY = Duration.ofSeconds(2);
  private static final Duration DELAY_FOR_UNREAD_DISK = Duration.ofSeconds(15);

  public static Optional<FoundingPlan> of(List<NodeName> named, PresentVoters present) {
    var founders =
        present.all().stream()
            .filter(it -> it.voters().equals(named))
            .flatMap(it -> it.disk().stream())
            .toList();
    if (2 * founders.size() <= named.size()) {
      return Optional.empty();
    }
    VoterDisk newest = Collections.max(founders, VoterDisk.BY_PROGRESS);
    Lineage log = newest.lineage();
    boolean areAll = founders.size() == named.size();
    boolean areEnough =
        areAll || log.isEmpty() || founders.stream().noneMatch(VoterDisk::isDurable);
    boolean canContinue =
        newest.latest().isMajority(present::has)
            && founders.stream().noneMatch(it -> it.hasRetired(log));
    if (!areEnough
        || canContinue
        || !present.disks().stream().allMatch(it -> log.includes(it.lineage()))) {
      return Optional.empty();
    }
    boolean hasUnread = present.all().stream().anyMatch(it -> it.disk().isEmpty());
    return Optional.of(new FoundingPlan(named, founders, hasUnread));
  }

  /** How long the plan must stay the same, so that late voters and statuses can arrive. */
  public Duration delay() {
    if (founders.size() == named.size() && newest().lineage().isEmpty()) {
      return Duration.ZERO;
    }
    return hasUnreadDisk ? DELAY_FOR_UNREAD_DISK : DELAY;
  }

  /** Whether there may have been an earlier log. */
  public boolean isAgain() {
    return hasUnreadDisk || !newest().lineage().isEmpty();
  }

  public VoterId chair() {
    return founders.getFirst().id();
  }

  public VoterDisk newest() {
    return Collections.max(founders, VoterDisk.BY_PROGRESS);
  }

  /** One of two voters has stored every commit, so it can become the only voter without a wait. */
  public boolean losesNothing() {
    VoterDisk only = newest();
    Seats seats = only.latest();
    return named.size() == 1
        && seats.equals(only.committed())
        && seats.learners().isEmpty()
        && seats.voting().size() == 2
        && seats.has(only.id());
  }

  /** The first snapshot of the new log. */
  public LogSnapshot snapshot(long attempt, SpilledBytes image) {
    var seats = new Seats(1, named.stream().map(VoterId::placeholder).toList(), List.of());
    for (VoterDisk founder : founders) {
      seats = seats.with(founder.id(), true);
    }
    return new LogSnapshot(newest().lineage().then(attempt), 1, 1, seats, image);
  }
}
