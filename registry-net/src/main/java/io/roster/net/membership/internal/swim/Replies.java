package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.Member;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** Responds to the sender of a datagram: with an ack, rumors about the sender, or a view sync. */
record Replies(Context context, LocalMember local, Sync sync) {

  private static final int HEAL_SYNCS = 8;
  private static final int PACKETS_PER_LOOKUP = 16;

  void ack(InetSocketAddress source, NodeId requester, long sequence, boolean accusing) {
    var ack = new Packet.Ack(sequence, context.self);
    if (context.isAt(requester.name(), source)) {
      var first = new ArrayList<Rumor>(rumorsFor(requester));
      if (accusing && !context.leaving) {
        first.add(local.refutation());
      }
      context.send(source, ack, first);
    } else {
      // No amplification: an unknown address gets no more than it sent.
      context.sendBare(source, ack, List.of());
    }
  }

  /** Syncs with a new sender. Notifies a known one if it is accused or superseded. */
  void followUp(InetSocketAddress source, NodeId from, boolean answered, boolean accusing) {
    var known = context.table.get(from.name());
    if (from.name().equals(context.self.name())) {
      local.received(from, source);
    } else if (known.isEmpty() || known.get().id().incarnation() < from.incarnation()) {
      sync.with(source);
    } else {
      checkForTwin(known.get(), from, source);
      if (!answered) {
        notifySender(source, from, known.get(), accusing);
      }
    }
  }

  /** Behind NAT, the source of a datagram accepts no streams, but the member's address does. */
  void syncWith(NodeId sender, InetSocketAddress source) {
    context
        .table
        .get(sender)
        .map(Member::gossipAddress)
        .filter(address -> !address.equals(source))
        .ifPresent(sync::with);
    sync.with(source);
  }

  boolean isDown(NodeId id) {
    return context.table.get(id).filter(entry -> !entry.isUp()).isPresent();
  }

  /** Whether to sync with a member that was down. A few syncs are enough to heal a split. */
  boolean shouldSyncAfterHeal(NodeId from) {
    return !isDown(from) && context.random.nextInt(context.table.upCount()) < HEAL_SYNCS;
  }

  /**
   * A packet from an unexpected address may come from a twin. If the member is alive, its host may
   * just have two addresses or be behind NAT, so only an occasional packet triggers a lookup.
   */
  private void checkForTwin(Member entry, NodeId from, InetSocketAddress source) {
    if (!entry.id().equals(from) || entry.gossipAddress().equals(source)) {
      return;
    }
    switch (entry.state()) {
      case ALIVE -> {
        if (context.random.nextInt(PACKETS_PER_LOOKUP) == 0) {
          sync.about(from.name(), source);
        }
      }
      case SUSPECT, DEAD -> syncWith(from, source);
      case LEFT -> {}
    }
  }

  /**
   * Sends only short packets to unknown addresses. If two nodes accuse each other, each returns the
   * accusation only half of the time, so that the exchange ends.
   */
  private void notifySender(InetSocketAddress source, NodeId from, Member entry, boolean accusing) {
    var rumors = rumorsFor(from);
    if (entry.id().equals(from)) {
      if (rumors.isEmpty()) {
        return;
      }
      if (!accusing) {
        context.sendBare(entry.gossipAddress(), new Packet.RumorsOnly(), rumors);
      } else if (!context.leaving) {
        var reply = new ArrayList<Rumor>(List.of(new Rumor.Told(context.own())));
        if (context.random.nextBoolean()) {
          reply.addAll(rumors);
        }
        context.sendBare(entry.gossipAddress(), new Packet.RumorsOnly(), reply);
      }
    } else if (context.isAt(from.name(), source)) {
      context.sendBare(source, new Packet.RumorsOnly(), rumors);
    } else {
      var replaced = new Rumor.Refuted(entry.id(), entry.version(), entry.version());
      context.sendBare(source, new Packet.RumorsOnly(), List.of(replaced));
    }
  }

  /** The sender's accusation, or the later incarnation of its name. */
  private List<Rumor> rumorsFor(NodeId from) {
    var known = context.table.get(from.name());
    if (known.isPresent() && known.get().id().incarnation() > from.incarnation()) {
      return List.of(new Rumor.Told(known.get()));
    }
    boolean merelySuspect = known.isPresent() && known.get().isUp();
    return merelySuspect ? context.buddyAccusation(from.name()) : context.accusation(from.name());
  }
}
