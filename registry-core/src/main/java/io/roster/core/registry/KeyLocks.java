package io.roster.core.registry;

import io.roster.core.process.ProcessSystem;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** A fair lock per key that exists only while it is in use. Thread-safe. */
final class KeyLocks<K> {

  private final ProcessSystem system;
  private final ConcurrentHashMap<K, KeyLock> locks = new ConcurrentHashMap<>();

  private static final class KeyLock {
    private final ReentrantLock lock = new ReentrantLock(true);

    /** The holder plus the waiters. Guarded by the map entry. */
    private int users;
  }

  KeyLocks(ProcessSystem system) {
    this.system = system;
  }

  <T> T locked(K key, Supplier<T> action) {
    KeyLock held =
        locks.compute(
            key,
            (sameKey, present) -> {
              KeyLock lock = present == null ? new KeyLock() : present;
              lock.users++;
              return lock;
            });
    try {
      held.lock.lockInterruptibly();
      try {
        return action.get();
      } finally {
        held.lock.unlock();
      }
    } catch (InterruptedException e) {
      throw system.interrupted("waiting for the lock of " + key);
    } finally {
      locks.computeIfPresent(key, (sameKey, lock) -> --lock.users == 0 ? null : lock);
    }
  }
}
