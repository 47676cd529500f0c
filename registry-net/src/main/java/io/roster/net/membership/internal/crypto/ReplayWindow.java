package io.roster.net.membership.internal.crypto;

import java.util.BitSet;

/** Tracks the last 1,024 counters of one sender, in any order. Older ones count as seen. */
final class ReplayWindow {

  private static final int BITS = 1_024;

  private final BitSet seen = new BitSet(BITS);
  private long highest = -1;

  boolean isNew(long number) {
    if (number < 0 || number <= highest - BITS) {
      return false;
    }
    return number > highest || !seen.get(slot(number));
  }

  void markSeen(long number) {
    if (number > highest) {
      if (number - highest >= BITS) {
        seen.clear();
      } else {
        for (long passed = highest + 1; passed <= number; passed++) {
          seen.clear(slot(passed));
        }
      }
      highest = number;
    }
    seen.set(slot(number));
  }

  private static int slot(long number) {
    return (int) (number % BITS);
  }
}
