package io.roster.core.registry;

import io.roster.core.process.ProcessSystem;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Lets threads wait until a key is registered. Thread-safe. */
final class KeyWaiters<K> {

  private final ProcessSystem system;
  private final ConcurrentHashMap<K, Gate> gates = new ConcurrentHashMap<>();

  private static final class Gate {
    private final CountDownLatch claimed = new CountDownLatch(1);

    /** Guarded by the map entry. */
    private int waiters;
  }

  KeyWaiters(ProcessSystem system) {
    this.system = system;
  }

  /** Wakes the waiters. The key must already be visible to lookups. */
  void claimed(K key) {
    Gate gate = gates.remove(key);
    if (gate != null) {
      gate.claimed.countDown();
    }
  }

  <T> Optional<T> await(K key, Supplier<Optional<T>> lookup, Duration timeout) {
    long begun = System.nanoTime();
    long nanos = TimeUnit.NANOSECONDS.convert(timeout); // saturates
    while (true) {
      Gate gate =
          gates.compute(
              key,
              (sameKey, present) -> {
                Gate at = present == null ? new Gate() : present;
                at.waiters++;
                return at;
              });
      try {
        // Look up after installing the gate: a registration is either seen here or opens it.
        Optional<T> found = lookup.get();
        long left = nanos - (System.nanoTime() - begun);
        if (found.isPresent() || !gate.claimed.await(left, TimeUnit.NANOSECONDS)) {
          return found.isPresent() ? found : lookup.get();
        }
      } catch (InterruptedException e) {
        throw system.interrupted("waiting for " + key);
      } finally {
        gates.computeIfPresent(key, (sameKey, at) -> at == gate && --at.waiters == 0 ? null : at);
      }
    }
  }
}
