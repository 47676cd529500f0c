package io.roster.core.internal.budget;

/** Estimates the live bytes of a heap from samples that include garbage. Not thread-safe. */
final class LiveEstimate {

  /*
   * Every sample is an upper bound. Only a full collection leaves no garbage. G1 reports a cycle at
   * its Remark and Cleanup pauses, but frees memory in the mixed collections that follow. ZGC and
   * Shenandoah end a cycle with all that was allocated during it. So the estimate is the lowest
   * sample since the third last report of a cycle, which always spans the mixed collections.
   */

  /**
   * One look at the heap.
   *
   * @param fulls the number of full collections so far
   * @param cycles the number of reports of concurrent cycles so far
   * @param lasting the old objects now, and what the last collection left of the others
   * @param collected what the last collection of each pool left
   */
  record Sample(long fulls, long cycles, long lasting, long collected) {}

  /** A concurrent collector keeps garbage below this part of the heap unless it falls behind. */
  private static final double URGENT = 0.9;

  private final long heapBytes;
  private Sample last = new Sample(0, 0, 0, 0);

  /** The lowest samples since the last report of a cycle, and in the interval before it. */
  private long low;

  private long lowBefore;
  private long live;

  LiveEstimate(long heapBytes) {
    this.heapBytes = heapBytes;
  }

  /** Returns the live bytes, or zero while collections have not shown them. */
  long after(Sample sample) {
    low = Math.min(low, sample.lasting);
    if (sample.cycles != last.cycles) {
      live = Math.min(low, lowBefore);
      lowBefore = low;
      low = sample.lasting;
    }
    if (sample.fulls != last.fulls) {
      live = sample.collected;
      low = live;
      lowBefore = live;
    } else if (sample.cycles != last.cycles && sample.lasting > URGENT * heapBytes) {
      live = sample.lasting;
    }
    last = sample;
    live = Math.min(live, sample.lasting);
    return live;
  }

  /** Discards the samples so far, because memory has been released since. */
  void forget() {
    low = 0;
    lowBefore = 0;
    live = 0;
  }
}
