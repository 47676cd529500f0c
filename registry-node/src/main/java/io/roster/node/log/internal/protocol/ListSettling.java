package io.roster.node.log.internal.protocol;

import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.message.VoterId;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import java.util.List;

/**
 * Keeps a leader's changes of the list apart: the rules {@code KNOWN_BY_MAJORITY} and {@code
 * SETTLING} of {@code tenure.pml}. A restart of a voter begins the wait again, because that voter
 * renews no quorum lease for almost as long.
 */
public final class ListSettling {
  /** The ninth covers clocks that run at different rates. */
  private static final long WAIT_NANOS = TenureTiming.EXPIRY.toNanos() * 10 / 9;

  private List<VoterId> witnesses = List.of();
  private long index;
  private long sinceNanos;

  /** Whether the same members, a majority of the list, have stored it for long enough. */
  public boolean review(SeatRules rules, long nowNanos) {
    Seats seats = rules.own().committed();
    if (!rules.change().isUnderWay()) {
      witnesses = List.of();
      return false;
    }
    List<VoterId> current =
        rules.present().disks().stream()
            .filter(it -> it.isSeatedIn(rules.own().lineage()) && seats.has(it.id()))
            .filter(it -> it.committed().index() >= seats.index())
            .map(VoterDisk::id)
            .toList();
    if (index != seats.index() || !current.equals(witnesses)) {
      index = seats.index();
      witnesses = current;
      sinceNanos = nowNanos;
    }
    var list = seats.voters();
    return 2 * current.stream().map(VoterId::name).filter(list::contains).count() > list.size()
        && nowNanos - sinceNanos >= WAIT_NANOS;
  }
}
