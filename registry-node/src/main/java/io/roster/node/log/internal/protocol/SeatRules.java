package io.roster.node.log.internal.protocol;

import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.message.VoterId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Who gets and who loses a seat, as one voter sees it: rules 6 to 8 of {@code founding.pml}. */
public record SeatRules(VoterDisk own, PresentVoters present) {

  /**
   * The leader's next change. It adds or removes at most one vote, and keeps a present majority.
   */
  public Optional<Seats> nextChange(Predicate<VoterId> hasCaughtUp) {
    Seats seats = own.committed();
    List<NodeName> wanted = wanted();
    var changes = new ArrayList<Seats>();
    for (VoterDisk disk : present.disks()) {
      VoterId id = disk.id();
      if (!wanted.contains(id.name())) {
        continue;
      }
      if (disk.isSeatedIn(own.lineage())) {
        if (seats.learners().contains(id) && hasCaughtUp.test(id)) {
          changes.add(seats.with(id, true));
        }
      } else if (!seats.has(id) && own.lineage().includes(disk.lineage())) {
        changes.add(seats.with(id, false));
      }
    }
    seats.all().stream()
        .filter(it -> !wanted.contains(it.name()) && !it.equals(own.id()))
        .forEach(it -> changes.add(seats.without(it.name())));
    return changes.stream()
        .filter(next -> next.voting().size() >= seats.voting().size() || seats.learners().isEmpty())
        .filter(next -> next.isMajority(present::has))
        .findFirst();
  }

  /** The voters that most voting members name, or else those that have seats. */
  public List<NodeName> wanted() {
    Seats seats = own.committed();
    return present.all().stream()
        .map(Status::voters)
        .filter(names -> seats.isMajority(it -> announces(it, names)))
        .findFirst()
        .orElseGet(() -> seats.all().stream().map(VoterId::name).toList());
  }

  /** The members to which this leader could hand over. */
  public List<VoterId> successors() {
    return own.committed().voting().stream()
        .filter(it -> !it.equals(own.id()) && present.has(it) && wanted().contains(it.name()))
        .filter(it -> !present.of(it.name()).orElseThrow().givesWay())
        .toList();
  }

  private boolean announces(VoterId voter, List<NodeName> names) {
    return present.of(voter.name()).filter(it -> it.voters().equals(names)).isPresent();
  }

  /** Whether this id was removed from its log, or has retired a log that continues without it. */
  public boolean needsNewId() {
    boolean isRemoved =
        own.isSeatedIn(own.lineage())
            && holders(own.lineage())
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

  /** The voters with a foreign log, unless most of the named voters have this one. */
  public List<VoterDisk> rivals(int named) {
    return present.disks().stream()
        .filter(
            it ->
                it.lineage().isForeignTo(own.lineage())
                    && 2 * holders(own.lineage()).count() <= named)
        .toList();
  }

  /** Whether a copy in memory yields to a foreign log. Of two rivals, only one does. */
  public boolean mustForget(int named) {
    var byHolders =
        Comparator.comparingLong((Lineage it) -> holders(it).count())
            .thenComparingLong(Lineage::log);
    return !own.isDurable()
        && rivals(named).stream()
            .anyMatch(it -> it.isDurable() || byHolders.compare(it.lineage(), own.lineage()) > 0);
  }

  private Stream<VoterDisk> holders(Lineage log) {
    return present.disks().stream().filter(it -> it.lineage().equals(log));
  }
}
