package io.roster.node.health.internal.protocol;

import io.roster.net.membership.MemberState;
import java.util.ArrayDeque;

/** The recent probes of one path to one peer. One at a time waits for its reply. */
final class RoundTrips {

  private record Late(long at, long weight) {}

  private final HealthSettings times;

  /** Those of one window. They do not overlap, which limits their number. */
  private final ArrayDeque<Late> lates = new ArrayDeque<>();

  private long id;
  private boolean isWaiting;
  private boolean isLost;
  private long since;
  private long sentAt;

  /** The part of the current wait in which gossip saw the peer alive. */
  private long waitedAlive;

  private long usual;
  private int promptInARow;

  RoundTrips(HealthSettings times, long now) {
    this.times = times;
    sentAt = now - times.window();
  }

  boolean isDue(long now, long gap) {
    return now - sentAt >= (isWaiting && !isLost ? times.window() : gap);
  }

  /** Returns the id of the probe. One that replaces a lost probe continues its wait. */
  long send(long now) {
    if (!isWaiting) {
      isWaiting = true;
      since = now;
      waitedAlive = 0;
      id = now;
    }
    isLost = false;
    sentAt = now;
    return id;
  }

  boolean awaits(long probe) {
    return isWaiting && id == probe;
  }

  void lost() {
    isLost = true;
  }

  void replied(long now, long limit) {
    long weight = weight(now, limit);
    if (weight > 0) {
      expire(now);
      lates.add(new Late(now, weight));
    }
    promptInARow = weight > 0 ? 0 : promptInARow + 1;
    long took = Math.min(waited(now), times.pause());
    usual = Math.min(took, usual + (took - usual) / 4);
    isWaiting = false;
  }

  void cancel() {
    isWaiting = false;
    promptInARow = 0;
  }

  /** Drops the evidence so far. */
  void excuse(long now) {
    lates.clear();
    since = now;
    waitedAlive = 0;
  }

  /** This node did not run for so long, which is not the peer's fault. */
  void stalled(long nanos) {
    since += nanos;
  }

  void onRound(MemberState state) {
    if (state == MemberState.ALIVE) {
      waitedAlive += times.round();
    } else if (state == MemberState.DEAD) {
      waitedAlive = 0;
    }
  }

  long waited(long now) {
    return isWaiting ? Math.max(0, now - since) : 0;
  }

  /** The round trip without losses: it falls at once, and rises slowly. */
  long usual() {
    return usual;
  }

  int promptInARow() {
    return promptInARow;
  }

  /** The time of the last window that was spent waiting for replies later than {@code limit}. */
  long lateness(long now, long limit) {
    expire(now);
    long sum = weight(now, limit);
    for (Late late : lates) {
      sum += late.weight;
    }
    return Math.min(sum, times.window());
  }

  private void expire(long now) {
    while (!lates.isEmpty() && now - lates.element().at > times.window()) {
      lates.remove();
    }
  }

  /**
   * A pause, a crash or a split counts little however long it lasts, because gossip deals with it.
   * Nothing else would end the wait for a node that gossip sees alive.
   */
  private long weight(long now, long limit) {
    long waited = waited(now);
    return waited <= limit
        ? 0
        : Math.max(Math.min(waited, times.pause()), waitedAlive - times.recovery());
  }
}
