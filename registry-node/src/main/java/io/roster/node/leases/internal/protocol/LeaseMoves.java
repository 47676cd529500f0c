package io.roster.node.leases.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.internal.pace.Agenda;
import io.roster.core.signal.ExitReason;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.node.leases.internal.message.LeaseMessage.Offer;
import io.roster.node.leases.internal.message.LeaseTerm;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Hands the leases of a leaving node to the others, with their remaining time. A lease's process
 * runs until its successor has the names.
 */
final class LeaseMoves {
  /**
   * The leases and names that move at a time, which bounds the load on links and the name store.
   */
  private static final int WINDOW = LeaseNames.NAMES_MAX + 1;

  /** A lease counts as so many names. It is not renewed while its offer waits. */
  private static final int LEASE_WEIGHT = 20;

  private final LeasePeers peers;
  private final Agenda agenda;
  private final LeaseRounds rounds;
  private final HostedLeases hosted;
  private final LeaseCalls calls;
  private final Consumer<ClientLeaseEffect> effects;
  private final ArrayDeque<HostedLease> waiting = new ArrayDeque<>();
  private Set<NodeId> unfit = Set.of();
  private int moving;
  private int turn;
  private int refused;

  LeaseMoves(
      LeasePeers peers,
      Agenda agenda,
      LeaseRounds rounds,
      HostedLeases hosted,
      LeaseCalls calls,
      Consumer<ClientLeaseEffect> effects) {
    this.peers = peers;
    this.agenda = agenda;
    this.rounds = rounds;
    this.hosted = hosted;
    this.calls = calls;
    this.effects = effects;
  }

  void leave(Set<NodeId> lastResorts) {
    if (!hosted.isLeaving()) {
      unfit = lastResorts;
      waiting.addAll(hosted.leave());
      awaitPeers(agenda.now() + LeaseTimes.CATCH_UP);
    }
  }

  /** A node that shows a lease's names but lacks its record would lose them during the move. */
  private void awaitPeers(long untilNanos) {
    if (waiting.isEmpty()
        || agenda.now() >= untilNanos
        || peers.channels().stream().noneMatch(this::isCatchingUp)) {
      proceed();
    } else {
      agenda.after(LeaseTimes.DRAIN_POLL, () -> awaitPeers(untilNanos));
    }
  }

  private boolean isCatchingUp(LeaseChannel channel) {
    return !peers.isAside(channel.peer) && (!channel.isMerged || rounds.isBehind(channel.peer));
  }

  private void proceed() {
    while (!waiting.isEmpty() && moving < peers.limits.of(WINDOW, 1)) {
      var move = new Move(waiting.removeFirst());
      moving += move.weight;
      agenda.after(0, move::drain);
    }
    if (moving == 0) {
      effects.accept(new ClientLeaseEffect.Left(refused));
    }
  }

  /** The healthy nodes come first, each in its turn. */
  private Iterator<NodeId> targets() {
    var nodes = new ArrayList<>(peers.channels().stream().map(channel -> channel.peer).toList());
    Collections.rotate(nodes, turn++);
    nodes.sort(Comparator.comparing(peers::isAside).thenComparing(unfit::contains));
    return nodes.iterator();
  }

  private final class Move {
    final int weight;
    private final HostedLease lease;
    private final LeaseRecord record;
    private final LeaseTerm term;
    private final Iterator<NodeId> targets = targets();

    Move(HostedLease lease) {
      this.lease = lease;
      record = lease.writer.record;
      term = lease.writer.term;
      weight = LEASE_WEIGHT + record.names.size();
    }

    void drain() {
      if (lease.writer.isOver()) {
        finish();
      } else if (lease.drain()) {
        hosted.remove(lease);
        offer();
      } else {
        agenda.after(LeaseTimes.DRAIN_POLL, this::drain);
      }
    }

    private void offer() {
      if (!record.promised.equals(term)) {
        stop(ExitReason.shutdown()); // another node has bid for it
      } else if (!targets.hasNext()) {
        refused++;
        lease.writer.resign();
        stop(ExitReason.shutdown());
      } else {
        offerTo(targets.next());
      }
    }

    private void offerTo(NodeId node) {
      if (!peers.isLinked(node)) {
        offer();
      } else {
        calls.send(
            node,
            call -> new Offer(call, record.key, term, lease.remainingNanos()),
            reply -> {
              if (reply instanceof Opened(_, Pid successor)) {
                stop(new ExitReason.Moved(successor));
              } else {
                offer();
              }
            });
      }
    }

    private void stop(ExitReason reason) {
      effects.accept(new ClientLeaseEffect.Stop(term.process(), reason));
      finish();
    }

    private void finish() {
      moving -= weight;
      proceed();
    }
  }
}
