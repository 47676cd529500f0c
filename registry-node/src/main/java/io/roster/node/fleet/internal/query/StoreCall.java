package io.roster.node.fleet.internal.query;

import io.roster.node.fleet.internal.store.StoreException;
import java.time.Duration;

/** A request to the store that is harmless to repeat. */
public interface StoreCall<T> {

  /** Long enough for the failure of a node. */
  Duration REPEAT_MAX = Duration.ofSeconds(15);

  T run() throws StoreException;

  static <T> T repeat(StoreCall<T> call) throws StoreException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      try {
        return call.run();
      } catch (StoreException e) {
        if (System.nanoTime() - start > REPEAT_MAX.toNanos()) {
          throw e;
        }
        Thread.sleep(Duration.ofMillis(200));
      }
    }
  }
}
