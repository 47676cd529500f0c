package io.roster.bench.load;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/** The stored counters of a cluster, as one of its nodes calls them. */
public interface CounterCalls {

  /** What a caller returns when it has no further call to make. */
  int DONE = -1;

  /**
   * Runs the callers concurrently until all are done. A caller returns the index of the counter to
   * increment next, and has one call in progress. Throws if a call fails or a reply is wrong.
   */
  void increment(Tally tally, List<IntSupplier> callers) throws Exception;

  /** Callers that together call each of these counters once. */
  static List<IntSupplier> sharing(int callers, int[] indexes) {
    var next = new AtomicInteger();
    return Collections.nCopies(
        callers,
        () -> {
          int position = next.getAndIncrement();
          return position < indexes.length ? indexes[position] : DONE;
        });
  }
}
