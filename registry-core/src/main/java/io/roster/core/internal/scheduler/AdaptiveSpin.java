package io.roster.core.internal.scheduler;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Spins briefly before a thread parks, to save a wake-up on another core. Used only with the JDK's
 * scheduler. Spinning is useless if the other thread needs this core, so it becomes rare after a
 * few failures. Used by one thread at a time.
 *
 * <p>Longer spins slow a server with many callers. The gain depends on the latency between cores,
 * so compare only results that were measured at the same latency.
 */
public final class AdaptiveSpin {

  /** Two or three microseconds. */
  private static final int PAUSES_MAX = 128;

  /** A success increments the score, a failure halves it. */
  private static final int SCORE_MAX = 4;

  /** At score zero, one in this many waits still spins. */
  private static final int PROBE_EVERY = 256;

  private int score = SCORE_MAX;
  private int skipped;

  public boolean isWorthwhile() {
    return score > 0 || skipped + 1 >= PROBE_EVERY;
  }

  /**
   * Polls until the result is not null. Returns null if it gives up or does not spin.
   *
   * @param pauses the pauses between polls; use more for batches, because each poll takes the cache
   *     line from the producer
   */
  public <T> @Nullable T await(Supplier<@Nullable T> poll, int pauses) {
    if (!isWorthwhile()) {
      skipped++;
      return null;
    }
    skipped = 0;
    for (int paused = 0; paused < PAUSES_MAX; paused += pauses) {
      for (int i = 0; i < pauses; i++) {
        Thread.onSpinWait();
      }
      T seen = poll.get();
      if (seen != null) {
        score = Math.min(SCORE_MAX, score + 1);
        return seen;
      }
    }
    score /= 2;
    return null;
  }
}
