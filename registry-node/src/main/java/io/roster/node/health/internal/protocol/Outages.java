package io.roster.node.health.internal.protocol;

import io.roster.core.identity.NodeId;

/**
 * Decides whether a peer flaps: at its second outage in quick succession, or at the third if they
 * are further apart or are crashes, which cost the others less.
 */
final class Outages {

  private static final int FLAPPING = 2;

  private final HealthSettings times;
  private boolean isOut;
  private boolean wasAlone;
  private long incarnation;
  private long endedAt;
  private long gap;
  private int points;
  private int pointsIfCrash;

  Outages(HealthSettings times) {
    this.times = times;
  }

  /**
   * {@code isAlone} is false if most judges are silent too, so this node may be the one cut off.
   */
  void begin(NodeId peer, boolean isAlone, long now) {
    if (isOut) {
      return;
    }
    gap = now - endedAt;
    boolean isSameRun = peer.incarnation() == incarnation;
    if (!isAlone || !wasAlone || gap > (isSameRun ? times.memory() : times.relapse())) {
      points = 0;
      pointsIfCrash = 0;
    } else {
      pointsIfCrash = gap <= times.relapse() ? points + 1 : 0;
      points += isSameRun && gap <= times.relapse() ? FLAPPING : 1;
    }
    isOut = true;
    wasAlone = isAlone;
    incarnation = peer.incarnation();
  }

  /** Only the next run of a peer shows that its outage was a crash. */
  void wasCrash() {
    points = pointsIfCrash;
  }

  void end(long now) {
    if (isOut) {
      isOut = false;
      endedAt = now;
    }
  }

  boolean isFlapping() {
    return isOut && points >= FLAPPING;
  }

  /** How long a flapping peer must stay before that shows a change. */
  long proof() {
    return points >= FLAPPING ? gap * 3 / 2 : 0;
  }
}
