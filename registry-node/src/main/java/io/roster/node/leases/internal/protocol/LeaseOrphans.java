package io.roster.node.leases.internal.protocol;

import io.roster.core.internal.pace.Agenda;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage.End;
import io.roster.node.leases.internal.message.LeaseTerm;
import io.roster.node.leases.internal.message.ReleasedTexts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Handles the leases whose host is gone, and that no renewal brings to another node. With a quorum,
 * one node adopts such a lease, so that it expires by a decision of the majority. Otherwise each
 * node ends its own record after a time to live, which a host on the other side of a split undoes.
 */
final class LeaseOrphans {

  private static final int TURNS_MAX = 5;

  private record Orphan(LeaseTerm term, long sinceNanos) {}

  private final LeasePeers peers;
  private final Agenda agenda;
  private final LeaseRecords records;
  private final HostedLeases hosted;
  private final LeaseRounds rounds;
  private final Map<LeaseKey, Orphan> orphans = new LinkedHashMap<>();
  private boolean isScanning;

  /** When this node last had reason to think that the fault is its own. No wait starts earlier. */
  private long unfitNanos = Long.MIN_VALUE;

  LeaseOrphans(
      LeasePeers peers,
      Agenda agenda,
      LeaseRecords records,
      HostedLeases hosted,
      LeaseRounds rounds) {
    this.peers = peers;
    this.agenda = agenda;
    this.records = records;
    this.hosted = hosted;
    this.rounds = rounds;
  }

  /** Call it when a node has come or gone. */
  void reviewAll() {
    records.allLive().forEach(this::review);
  }

  void review(LeaseRecord record) {
    LeaseTerm term = record.promised;
    if (!term.isVacant() && (term.node().equals(peers.self) || peers.isAlive(term.node()))) {
      orphans.remove(record.key);
      return;
    }
    orphans.merge(
        record.key,
        new Orphan(term, agenda.now()),
        (known, now) -> known.term.equals(term) ? known : now);
    if (!isScanning) {
      isScanning = true;
      agenda.after(0, this::scan);
    }
  }

  private void scan() {
    if (peers.isSick()
        || (peers.mode() == LeaseMode.QUORUM && peers.hasJustReturned())
        || !peers.holdsQuorum()) {
      unfitNanos = agenda.now();
    }
    // Renewals bring the oldest first. In the same order, two nodes would bid for the same leases.
    for (var entry : List.copyOf(orphans.entrySet()).reversed()) {
      long nanos = agenda.now() - Math.max(unfitNanos, entry.getValue().sinceNanos);
      records
          .live(entry.getKey())
          .ifPresentOrElse(record -> handle(record, nanos), () -> orphans.remove(entry.getKey()));
    }
    isScanning = !orphans.isEmpty();
    if (isScanning) {
      agenda.after(LeaseTimes.ORPHAN_SCAN, this::scan);
    }
  }

  private void handle(LeaseRecord record, long nanos) {
    if (peers.mode() == LeaseMode.QUORUM) {
      long turnNanos = LeaseTimes.ORPHAN_TURN + 2 * rounds.delayNanos();
      if (nanos >= turnNanos * (1 + Math.min(peers.rank(record.key), TURNS_MAX))
          && hosted.canBidNow()
          && rounds.isInTouch()) {
        hosted.adopt(record);
      }
    } else if (!peers.mode().hasFailover() || nanos >= record.ttlNanos) {
      var code = Optional.of(EndCause.EXPIRED);
      records.apply(new End(record.key, ReleasedTexts.ORPHANED, false, record.history(), code));
    }
  }
}
