package io.roster.bench.names;

import io.roster.bench.Harness;
import io.roster.bench.load.NameRounds;
import io.roster.core.identity.Pid;
import io.roster.node.names.NameEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * One round in which a node registers 10,000 names a second, whatever the replies. A delay counts
 * from the time that its registration was due. The JVMs of one machine share {@code nanoTime}.
 */
final class Visibility {

  static final int PER_SECOND = 10_000;

  private static final String PREFIX = NameRounds.PREFIX;
  private static final long INTERVAL_NANOS = 1_000_000_000 / PER_SECOND;
  private static final double NANOS_PER_MILLI = 1e6;

  private final Registrar registrar;
  private final NameRange range;
  private final long[] seen;
  private final CountDownLatch unseen;
  private final NameEvent.Subscription watch;

  /** Starts to watch. */
  Visibility(Registrar registrar, int count) {
    this.registrar = registrar;
    range = NameRange.of(PREFIX, count);
    seen = new long[count];
    unseen = new CountDownLatch(count);
    watch = registrar.names.watchAll(this::on);
  }

  private void on(NameEvent event) {
    String name = event.name().value();
    if (event instanceof NameEvent.Registered && name.startsWith(PREFIX)) {
      int index = Integer.parseInt(name, PREFIX.length(), name.length(), 10);
      if (index < seen.length && seen[index] == 0) {
        seen[index] = System.nanoTime();
        unseen.countDown();
      }
    }
  }

  /** Registers the names, the first at {@code start}. Throws if one fails. */
  void register(long start, List<Pid> owners) throws InterruptedException {
    var pending = new CountDownLatch(range.size());
    var succeeded = new AtomicInteger();
    for (int i = 0; i < range.size(); i++) {
      long due = start + i * INTERVAL_NANOS;
      while (due - System.nanoTime() > 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      var _ =
          registrar
              .names
              .registerAsync(range.get(i), owners.get(i % owners.size()), Map.of())
              .thenAccept(
                  outcome -> {
                    if (registrar.check(outcome)) {
                      succeeded.incrementAndGet();
                    }
                    pending.countDown();
                  });
    }
    if (!pending.await(Harness.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        || succeeded.get() < range.size()) {
      throw new IllegalStateException(
          "expected %d registrations, got: %d".formatted(range.size(), succeeded.get()));
    }
  }

  /** Waits for every name, and returns the delay of each in milliseconds. */
  double[] delays(long start) throws InterruptedException, TimeoutException {
    if (!unseen.await(Harness.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new TimeoutException("expected to see all names, missing: " + unseen.getCount());
    }
    return IntStream.range(0, seen.length)
        .mapToDouble(i -> (seen[i] - start - i * INTERVAL_NANOS) / NANOS_PER_MILLI)
        .toArray();
  }

  /** Stops watching, and waits until this node has seen the names go. */
  void finish() throws Exception {
    watch.close();
    registrar.await("the release of all names", range, Optional::isEmpty);
  }
}
