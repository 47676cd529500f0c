package io.roster.core.registry;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Notifies the listeners of one registry, in order. Thread-safe. */
final class RegistryListeners<K, V> {

  /*
   * A registration and the exit of its process run on different threads. A lock per process keeps
   * the exit's event from overtaking the registration's. Without listeners no lock is taken.
   */

  private static final int LOCKS = 64;

  private final ProcessSystem system;
  private final List<RegistryListener<K, V>> listeners = new CopyOnWriteArrayList<>();
  private final ReentrantLock[] locks = new ReentrantLock[LOCKS];

  RegistryListeners(ProcessSystem system) {
    this.system = system;
    Arrays.setAll(locks, index -> new ReentrantLock());
  }

  void listen(RegistryListener<K, V> listener) {
    listeners.add(listener);
  }

  /** Runs a change and its notification atomically for {@code pid}. */
  <T> T inOrder(Pid pid, Supplier<T> change) {
    if (listeners.isEmpty()) {
      return change.get();
    }
    return locked(lockOf(pid), change);
  }

  <T> T inOrder(Pid one, Pid other, Supplier<T> change) {
    if (listeners.isEmpty()) {
      return change.get();
    }
    // Lock in ascending order to avoid deadlock.
    int lower = Math.min(lockOf(one), lockOf(other));
    int higher = Math.max(lockOf(one), lockOf(other));
    return locked(lower, () -> locked(higher, change));
  }

  private static int lockOf(Pid pid) {
    return Math.floorMod(pid.hashCode(), LOCKS);
  }

  private <T> T locked(int at, Supplier<T> change) {
    locks[at].lock();
    try {
      return change.get();
    } finally {
      locks[at].unlock();
    }
  }

  void registered(K key, Pid pid, V value) {
    notifyListeners(listener -> listener.registered(key, pid, value));
  }

  void unregistered(K key, Pid pid) {
    notifyListeners(listener -> listener.unregistered(key, pid));
  }

  private void notifyListeners(Consumer<RegistryListener<K, V>> event) {
    for (RegistryListener<K, V> listener : listeners) {
      system.guarded("registry listener", () -> event.accept(listener));
    }
  }
}
