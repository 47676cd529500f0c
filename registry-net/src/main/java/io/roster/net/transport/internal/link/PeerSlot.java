package io.roster.net.transport.internal.link;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Machine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The state of {@link LinkMachine} for one node name. */
final class PeerSlot {

  /** The incarnation and address to dial, if any. */
  LinkInput.@Nullable Connect target;

  /** Stays set while the link is closing. */
  @Nullable Link link;

  /**
   * With a link: the deadline for its lanes. Otherwise the next dial or, without a target, the
   * removal of this slot.
   */
  long timerNanos = Machine.NEVER;

  /** The id of the last inbound link that has closed. */
  Optional<Long> lostLink = Optional.empty();

  long newestIncarnation;

  /** A later incarnation may be a copy of this voter. Other nodes have no such limit. */
  long admittedIncarnation = Long.MAX_VALUE;

  /** Direct attempts that have failed in a row. */
  int failures;

  String lastFailure = "";

  /** Whether gossip has declared the peer dead. */
  boolean isDead;

  /** The relays to try before the next direct dial. */
  final Queue<NodeName> relays = new ArrayDeque<>();

  /** Connections that wait until the closing link has closed. */
  final List<LinkInput.Incoming> waiting = new ArrayList<>();

  /** Whether a dial is due, and waits until fewer others are in progress. */
  boolean awaitsTurn;

  /** The quorum depends on the links to voters, and dials to dead peers mostly just time out. */
  boolean needsTurn() {
    boolean isVoter = admittedIncarnation != Long.MAX_VALUE;
    return !isVoter && !isDead;
  }

  boolean usesTurn() {
    return needsTurn() && link != null && link.isOutbound && link.isOpening();
  }

  boolean isStale(NodeId peer) {
    return peer.incarnation() < newestIncarnation;
  }
}
