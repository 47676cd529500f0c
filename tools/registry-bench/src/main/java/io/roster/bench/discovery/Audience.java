package io.roster.bench.discovery;

import static com.google.common.base.Preconditions.checkState;

import io.roster.bench.Harness;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Waits until one name has reached each of many watches. */
final class Audience {
  private final int size;
  private volatile Awaited awaited = new Awaited("", new CountDownLatch(0));

  private record Awaited(String name, CountDownLatch missing) {}

  Audience(int size) {
    this.size = size;
  }

  /** The listener of one watch. It counts once for each name. */
  Consumer<String> listener() {
    var counted = new AtomicReference<>("");
    return name -> {
      Awaited now = awaited;
      if (now.name.equals(name) && !name.equals(counted.getAndSet(name))) {
        now.missing.countDown();
      }
    };
  }

  void expect(String name) {
    awaited = new Awaited(name, new CountDownLatch(size));
  }

  void await() throws InterruptedException {
    boolean isSeen = awaited.missing.await(Harness.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    checkState(
        isSeen,
        "expected %s at all watches, missing: %s",
        awaited.name,
        awaited.missing.getCount());
  }
}
