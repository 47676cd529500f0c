package io.roster.node.health.internal.protocol;

import io.roster.node.health.internal.protocol.HealthMessage.Opinion;
import java.util.function.Consumer;

/** Decides which probes a judge sends to a peer. */
record PeerProbes(HealthSettings times, Consumer<HealthEffect> effects) {

  /** Fills an Ethernet frame. */
  private static final String LARGE = "x".repeat(2_000);

  /** Fills a jumbo frame, and shows a thin link even though its node has been relieved. */
  private static final String HUGE = "x".repeat(16_000);

  /** In a large cluster, a judge sends only so many large probes in a round. */
  private static final int LARGE_PER_ROUND = 2;

  /** Sends those that are due. */
  void send(PeerHealth peer, boolean isClose, Opinion opinion, int peers, long now) {
    // Also to a dead peer, so that its silence is measured.
    if (peer.control.isDue(now, 0)) {
      ping(peer, ProbePath.CONTROL, padding(peer, peers, now), opinion, now);
    }
    long gap = isClose ? times.round() / 4 : 2 * times.round();
    if (peer.control.waited(now) < times.round()) {
      peer.data.cancel();
    } else if (peer.isUp() && peer.data.isDue(now, gap)) {
      ping(peer, ProbePath.DATA, "", opinion, now);
    }
    if (peer.isUp() && peer.store.isDue(now, gap)) {
      effects.accept(new HealthEffect.ProbeStore(peer.name(), peer.store.send(now)));
    }
  }

  private void ping(PeerHealth peer, ProbePath path, String padding, Opinion opinion, long now) {
    var ping = new HealthMessage.Ping(path, peer.trips(path).send(now), padding, opinion);
    effects.accept(new HealthEffect.Send(peer.name(), ping));
  }

  private String padding(PeerHealth peer, int peers, long now) {
    long turn = peer.isAccused() ? 0 : peers * times.round() / LARGE_PER_ROUND;
    // The first probe of a new link is small, so that its opinion arrives.
    if (now - peer.paddedAt < Math.max(times.slow(), turn) || peer.control.waited(now) > 0) {
      return "";
    }
    peer.paddedAt = now;
    return peer.isAccused() ? HUGE : LARGE;
  }
}
