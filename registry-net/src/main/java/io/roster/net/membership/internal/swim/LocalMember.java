package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.Rumor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * This node's own entry. Refutes accusations, and stops the machine if it is superseded.
 *
 * <p>A refutation omits metadata older than five seconds, so a packet holds forty instead of eight.
 * A node that lacks the metadata syncs with the sender.
 */
final class LocalMember {

  private static final long NEW_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int LEAVE_PEERS_MAX = 32;

  /** Shorter pauses do not explain why others declared this node dead. */
  private static final long PAUSE_NANOS_MIN = Duration.ofSeconds(1).toNanos();

  /** Older pauses explain no death, because others notify this node as soon as it resumes. */
  private static final long PAUSE_KEPT_NANOS = Duration.ofSeconds(5).toNanos();

  private final Context context;

  private long metadataVersion;
  private long publishedAtNanos;

  /** The total of recent pauses; reset once they have explained a death. */
  private long pausedNanos;

  private long pauseEndedAtNanos;

  /** The last step before a pause in which others may have declared this node dead. */
  private long beforeLongPauseNanos = Long.MIN_VALUE;

  LocalMember(Context context) {
    this.context = context;
  }

  void publish(NodeMetadata metadata) {
    var own = context.own();
    if (!metadata.equals(own.metadata())) {
      var next =
          new Member(own.id(), own.gossipAddress(), own.state(), own.version() + 1, metadata);
      context.table.put(next, 0);
      markPublished();
      context.spread(new Rumor.Told(next));
      context.announce(new MemberEvent.Updated(next));
    }
  }

  /** Notifies some members directly, because this node will stop soon. */
  void leave() {
    if (context.leaving) {
      return;
    }
    context.leaving = true;
    var rumor = markLeft();
    for (Member peer : context.table.pick(LEAVE_PEERS_MAX, member -> true)) {
      context.sendBare(peer.gossipAddress(), new Packet.RumorsOnly(), List.of(rumor));
    }
    boolean alone = context.table.upCount() == 1;
    context.after(
        alone ? Duration.ZERO : context.options.gossipInterval().multipliedBy(3),
        () -> context.stop(new GossipEffect.Left()));
  }

  void paused(long nanos) {
    pausedNanos = pausedLately() + nanos;
    pauseEndedAtNanos = context.nowNanos;
    if (nanos >= PAUSE_NANOS_MIN) {
      beforeLongPauseNanos = context.nowNanos;
    }
  }

  long beforeLongPauseNanos() {
    return beforeLongPauseNanos;
  }

  private long pausedLately() {
    return context.nowNanos - pauseEndedAtNanos < PAUSE_KEPT_NANOS ? pausedNanos : 0;
  }

  /** The full entry while the metadata is new, and the much shorter refutation afterwards. */
  Rumor refutation() {
    var own = context.own();
    return context.nowNanos - publishedAtNanos < NEW_NANOS
        ? new Rumor.Told(own)
        : new Rumor.Refuted(own.id(), own.version(), metadataVersion);
  }

  void merge(Member update) {
    if (update.id().incarnation() > context.self.incarnation()) {
      supersede(update.id());
      return;
    }
    if (!update.id().equals(context.self)) {
      return;
    }
    if (update.state() == MemberState.LEFT) {
      twinLeft();
      return;
    }
    var own = context.own();
    if (!update.gossipAddress().equals(own.gossipAddress())) {
      if (Precedence.outranks(update, own)) {
        supersede(update.id());
      } else {
        refute(Math.max(own.version(), update.version()));
      }
    } else if (update.state() == MemberState.SUSPECT || update.state() == MemberState.DEAD) {
      reportPause(update.state());
      onAccusation(update.version());
    } else if (update.version() > own.version()) {
      // This node never issued that version, but must override it.
      refute(update.version());
    }
  }

  void accused(Rumor.Accused update) {
    if (update.about().incarnation() > context.self.incarnation()) {
      supersede(update.about());
    } else if (update.about().equals(context.self) && update.state() == MemberState.LEFT) {
      twinLeft();
    } else if (update.about().equals(context.self)) {
      reportPause(update.state());
      onAccusation(update.version());
    }
  }

  void refuted(Rumor.Refuted update) {
    if (update.about().equals(context.self)) {
      if (update.version() > context.own().version()) {
        // This node never issued that version, but must override it.
        refute(update.version());
      }
    } else if (update.about().incarnation() > context.self.incarnation()) {
      supersede(update.about());
    }
  }

  /** Handles a packet from another incarnation of this node's name. */
  void received(NodeId sender, InetSocketAddress source) {
    if (sender.incarnation() > context.self.incarnation()) {
      supersede(sender);
    } else {
      // The sender ID is enough to stop the earlier incarnation.
      context.sendBare(source, new Packet.RumorsOnly(), List.of());
    }
  }

  private void supersede(NodeId by) {
    context.stop(new GossipEffect.Superseded(by));
  }

  void markPublished() {
    metadataVersion = context.own().version();
    publishedAtNanos = context.nowNanos;
  }

  private Rumor markLeft() {
    var own = context.own();
    var gone = own.with(MemberState.LEFT, own.version() + 1);
    context.table.put(gone, context.nowNanos);
    var rumor =
        new Rumor.Accused(
            gone.id(), gone.version(), MemberState.LEFT, List.of(context.self.name()));
    context.spread(rumor);
    return rumor;
  }

  /** A leave is final for an incarnation. If a twin has left, no member will accept this node. */
  private void twinLeft() {
    if (!context.leaving) {
      supersede(context.self);
    }
  }

  private void reportPause(MemberState accusation) {
    long paused = pausedLately();
    if (accusation == MemberState.DEAD && paused >= PAUSE_NANOS_MIN) {
      pausedNanos = 0;
      context.emit(new GossipEffect.DeclaredDead(Duration.ofNanos(paused)));
    }
  }

  private void onAccusation(long accusedVersion) {
    if (context.leaving) {
      return;
    }
    var own = context.own();
    if (accusedVersion >= own.version()) {
      context.health.worse(1);
      refute(accusedVersion);
    } else {
      // The accuser missed the refutation.
      context.spread(refutation());
    }
  }

  private void refute(long above) {
    if (context.leaving) {
      return;
    }
    var own = context.own().with(MemberState.ALIVE, above + 1);
    context.table.put(own, 0);
    context.spread(refutation());
  }
}
