package io.roster.core.internal.carrier;

import java.util.HashMap;
import java.util.Map;

/** Decides how many queued tasks to move away from a carrier {@code C}. Not thread-safe. */
final class BalancingRule<C> {

  /*
   * A carrier that has not finished a turn since the last check loses all its tasks. A carrier
   * with long turns shares them evenly with idle carriers. Short turns may mean that the processes
   * call each other and should stay together, so tasks are moved as a trial. Trials back off
   * exponentially while the other carriers become idle again.
   */

  /** Fewer turns per check count as long turns: about ten microseconds each. */
  static final int LONG_TURNS = 100;

  /** The maximum number of checks between trials. */
  static final int TRIAL_INTERVAL_MAX = 64;

  private Map<C, Sample> before = new HashMap<>();
  private Map<C, Sample> now = new HashMap<>();
  private int idle;
  private int trialInterval = 1;
  private int untilTrial;
  private boolean tried;

  private record Sample(int turns, boolean waits) {}

  void beginCheck(int idleCarriers) {
    Map<C, Sample> old = before;
    before = now;
    now = old;
    now.clear();
    idle = idleCarriers;
    if (tried) {
      trialInterval = idle > 0 ? Math.min(TRIAL_INTERVAL_MAX, trialInterval * 2) : 1;
      untilTrial = trialInterval;
      tried = false;
    }
    untilTrial--;
  }

  /** Returns how many tasks to move. {@code turns} is the carrier's total so far. */
  int toMove(C carrier, int turns, int waiting) {
    Sample last = before.get(carrier);
    now.put(carrier, new Sample(turns, waiting > 0));
    if (waiting == 0 || last == null || !last.waits) {
      return 0;
    }
    int newTurns = turns - last.turns;
    if (newTurns == 0) {
      return waiting;
    }
    if (idle == 0) {
      return 0;
    }
    int share = waiting * idle / (idle + 1);
    if (newTurns < LONG_TURNS) {
      return Math.max(1, share);
    }
    if (share == 0 || untilTrial > 0) {
      return 0;
    }
    tried = true;
    return share;
  }
}
