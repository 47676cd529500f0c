package io.roster.node.log.internal.message;

import java.util.Comparator;
import java.util.List;

/**
 * What a voter tells others about its stored data.
 *
 * @param isDurable false only for a voter of release 7 without a data directory
 * @param committed the seats in its snapshot. Each committed change of seats causes a snapshot
 * @param latest the seats at its last entry
 * @param retired the logs in which this id never runs Raft again
 */
public record VoterDisk(
    VoterId id,
    boolean isDurable,
    Lineage lineage,
    int lastTerm,
    long lastIndex,
    long snapshotIndex,
    Seats committed,
    Seats latest,
    List<Long> retired) {

  /** Puts the newest of related copies last. */
  public static final Comparator<VoterDisk> BY_PROGRESS =
      Comparator.comparingInt((VoterDisk it) -> it.lineage.ids().size())
          .thenComparingInt(VoterDisk::lastTerm)
          .thenComparingLong(VoterDisk::lastIndex);

  public boolean isSeatedIn(Lineage log) {
    return lineage.equals(log) && committed.has(id);
  }

  /** Whether this disk has founded a first log, together with all other voters of its list. */
  public boolean hasFoundedWithAll() {
    return lineage.ids().size() == 1
        && committed.index() == 1
        && committed.has(id)
        && committed.voting().stream().noneMatch(it -> it.equals(VoterId.placeholder(it.name())));
  }

  public boolean hasRetired(Lineage log) {
    return retired.contains(log.log());
  }

  /** Whether this voter may replace its copy by a snapshot of that log with those seats. */
  public boolean mayJoin(Lineage log, Seats seats) {
    return seats.has(id)
        && log.includes(lineage)
        && !isSeatedIn(log)
        && (!log.equals(lineage) || seats.index() > committed.index());
  }
}
