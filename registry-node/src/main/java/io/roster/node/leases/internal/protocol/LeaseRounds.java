package io.roster.node.leases.internal.protocol;

import io.roster.core.machine.Machine;
import io.roster.node.leases.internal.message.LeaseMessage.Mark;
import io.roster.node.leases.internal.message.LeaseMessage.Seen;
import io.roster.node.names.internal.NamesInput;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Tells when other nodes have all that this node has sent so far, and it has their objections. A
 * round is a {@link Mark} on each channel. The {@link Seen} that answers it follows whatever the
 * peer has said before, so a host learns of a higher term before it can count that peer. All
 * requests between two flushes share a round.
 *
 * <p>With a quorum, a round needs a majority of the voters, and this node's quorum lease. Otherwise
 * it needs one peer, if there is one. It also waits briefly for all others, so that no healthy node
 * lacks a change that was confirmed.
 */
final class LeaseRounds {
  private static final long PATIENCE_NANOS = 200_000_000L;
  private static final long TIMEOUT_NANOS = 4_000_000_000L;
  private static final long REVIEW_NANOS = 100_000_000L;

  enum Outcome {
    FAILED,
    CONFIRMED,
    /** A majority of the voters has replied, or without a quorum every member. */
    CONCLUSIVE
  }

  private record Round(long number, long startNanos, List<Consumer<Outcome>> waiters) {}

  private final LeasePeers peers;
  private final LeaseAgenda agenda;
  private final Consumer<ClientLeaseEffect> effects;
  private final ArrayDeque<Round> open = new ArrayDeque<>();
  private List<Consumer<Outcome>> next = new ArrayList<>();
  private long last;
  private long lastClosed;
  private long reviewNanos;

  /** False until a voter has the records that its earlier run may have acknowledged. */
  private boolean isLoaded;

  LeaseRounds(LeasePeers peers, LeaseAgenda agenda, Consumer<ClientLeaseEffect> effects) {
    this.peers = peers;
    this.agenda = agenda;
    this.effects = effects;
    isLoaded = !peers.isVoter(peers.self);
    reviewNanos = agenda.now();
  }

  void confirm(Consumer<Outcome> then) {
    next.add(then);
  }

  /** Repeats what a new session of the channel may have lost. */
  void resume(LeaseChannel channel) {
    channel.add(new Mark(last));
    marked(channel, channel.marked);
  }

  void marked(LeaseChannel channel, long round) {
    channel.marked = round;
    if (isLoaded && round > 0) {
      channel.add(new Seen(round));
    }
  }

  void seen(LeaseChannel channel, long round) {
    channel.seen = round;
    channel.isLagging &= round < lastClosed;
  }

  /** Closes the rounds that are over, and starts one for the new waiters. */
  void flush() {
    review();
    if (!next.isEmpty()) {
      open.add(new Round(++last, agenda.now(), next));
      next = new ArrayList<>();
      peers.broadcast(new Mark(last));
      review();
    }
  }

  long wakeNanos() {
    if (!next.isEmpty()) {
      return agenda.now();
    }
    return open.isEmpty() && isLoaded ? Machine.NEVER : reviewNanos;
  }

  void review() {
    if (agenda.now() >= reviewNanos) {
      reviewNanos = agenda.now() + REVIEW_NANOS;
    }
    if (!isLoaded && peers.hasAllRecords()) {
      isLoaded = true;
      effects.accept(new ClientLeaseEffect.ToNames(new NamesInput.ReservationsLoaded()));
      peers.channels().forEach(channel -> marked(channel, channel.marked));
    }
    while (!open.isEmpty()) {
      Round round = open.getFirst();
      boolean isConfirmed = isConfirmed(round);
      if (!isConfirmed && agenda.now() - round.startNanos < TIMEOUT_NANOS) {
        return;
      }
      close(isConfirmed ? success(round) : Outcome.FAILED);
    }
  }

  /** Call it at the loss of the quorum. No round may span two quorum leases. */
  void failAll() {
    while (!open.isEmpty()) {
      close(Outcome.FAILED);
    }
  }

  private void close(Outcome outcome) {
    Round round = open.removeFirst();
    lastClosed = round.number;
    peers.channels().forEach(channel -> channel.isLagging |= channel.seen < round.number);
    round.waiters.forEach(waiter -> waiter.accept(outcome));
  }

  private boolean isConfirmed(Round round) {
    int replies = 0;
    int votes = isLoaded && peers.isVoter(peers.self) ? 1 : 0;
    for (LeaseChannel channel : peers.channels()) {
      if (channel.seen >= round.number) {
        replies++;
        votes += peers.isVoter(channel.peer) ? 1 : 0;
      } else if (!channel.isLagging && agenda.now() - round.startNanos < PATIENCE_NANOS) {
        return false;
      }
    }
    boolean hasCopy = (replies > 0 || peers.channels().isEmpty()) && !peers.awaitsLink();
    return peers.holdsQuorum() && (peers.isStrict() ? peers.isMajority(votes) : hasCopy);
  }

  private Outcome success(Round round) {
    boolean isConclusive =
        peers.isStrict()
            || (peers.channels().stream().allMatch(channel -> channel.seen >= round.number)
                && peers.replicas().allMatch(peers::isLinked));
    return isConclusive ? Outcome.CONCLUSIVE : Outcome.CONFIRMED;
  }
}
