package io.roster.testkit.drill.internal.stress;

import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How many requests of a burst succeeded. */
record Tally(int served, int asked) {
  private static final Logger LOG = LoggerFactory.getLogger(Tally.class);

  /** Makes all requests at once. One has failed if it throws. */
  static Tally atOnce(int count, Callable<?> request) throws InterruptedException {
    Callable<Boolean> task =
        () -> {
          var _ = request.call(); // a large result is not kept
          return true;
        };
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var failures =
          threads.invokeAll(Collections.nCopies(count, task)).stream()
              .filter(it -> it.state() != Future.State.SUCCESS)
              .map(it -> it.exceptionNow().toString())
              .toList();
      if (!failures.isEmpty()) {
        LOG.info("{} requests failed, first with {}", failures.size(), failures.getFirst());
      }
      return new Tally(count - failures.size(), count);
    }
  }
}
