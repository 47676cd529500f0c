package io.roster.node.log.internal.protocol;

import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.VoterChange;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.message.VoterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Who gets and who loses a seat, as one voter sees it: rules 6 and 7 of {@code founding.pml}. */
public record SeatRules(VoterDisk own, PresentVoters present, VoterChange change) {

  /**
   * The leader's next change. It adds or removes at most one vote, and keeps a present majority.
   *
   * @param hasSettled whether the list itself may change; see {@link ListSettling}
   */
  public Optional<Seats> nextChange(Predicate<VoterId> hasCaughtUp, boolean hasSettled) {
    Seats seats = own.committed();
    List<NodeName> list = seats.voters();
    var changes = new ArrayList<Seats>();
    for (VoterDisk disk : present.disks()) {
      VoterId id = disk.id();
      if (disk.isSeatedIn(own.lineage())) {
        if (list.contains(id.name()) && seats.learners().contains(id) && hasCaughtUp.test(id)) {
          changes.add(seats.with(id, true));
        }
      } else if (!seats.has(id)
          && own.lineage().includes(disk.lineage())
          && (list.contains(id.name()) || change.target().contains(id.name()))) {
        changes.add(seats.with(id, false));
      }
    }
    seats.newcomers().stream()
        .filter(it -> !change.wish().contains(it))
        .forEach(it -> changes.add(seats.without(it)));
    if (hasSettled && change.isUnderWay()) {
      changes.addAll(stepsToWish(hasCaughtUp));
    }
    boolean isSwapping = seats.learners().size() > seats.newcomers().size();
    return changes.stream()
        .filter(next -> next.voting().size() >= seats.voting().size() || !isSwapping)
        .filter(next -> next.isMajority(present::has))
        .findFirst();
  }

  /**
   * Nobody loses a vote before all new voters have caught up. The absent leave first and the
   * present last, so that each list survives as many losses as possible.
   */
  private List<Seats> stepsToWish(Predicate<VoterId> hasCaughtUp) {
    Seats seats = own.committed();
    var joining = seats.learners().stream().filter(it -> seats.newcomers().contains(it.name()));
    List<VoterId> ready = joining.filter(present::has).filter(hasCaughtUp).toList();
    List<NodeName> list = seats.voters();
    if (ready.size() < change.wish().stream().filter(it -> !list.contains(it)).count()) {
      return List.of();
    }
    List<NodeName> leaving =
        list.stream()
            .filter(it -> !change.wish().contains(it) && !it.equals(own.id().name()))
            .toList();
    List<Seats> first =
        Stream.concat(
                leaving.stream().filter(it -> !present.hasDisk(it)).map(seats::without),
                ready.stream().map(it -> seats.with(it, true)))
            .toList();
    return first.isEmpty() ? leaving.stream().map(seats::without).toList() : first;
  }

  /** The members to which this leader could hand over. */
  public List<VoterId> successors() {
    return own.committed().voting().stream()
        .filter(it -> !it.equals(own.id()) && present.has(it))
        .filter(it -> change.target().contains(it.name()))
        .filter(it -> !present.of(it.name()).orElseThrow().givesWay())
        .filter(it -> !present.isDispensable(it.name()))
        .toList();
  }

  /** Whether this id was removed from its log, or has retired a log that continues without it. */
  public boolean needsNewId() {
    boolean isRemoved =
        own.isSeatedIn(own.lineage())
            && present
                .holders(own.lineage())
                .map(VoterDisk::committed)
                .anyMatch(it -> it.index() > own.committed().index() && !it.has(own.id()));
    return isRemoved
        || present.all().stream()
            .anyMatch(
                it ->
                    it.leads()
                        && it.lineage().equals(own.lineage())
                        && own.hasRetired(it.lineage()));
  }
}
