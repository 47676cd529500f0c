package io.roster.core.internal.process;

import io.roster.core.identity.Pid;
import io.roster.core.internal.collection.CompactMap;
import io.roster.core.process.ExitHook;
import io.roster.core.process.ProcessSystem;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Tracks the keys that each process holds, for example in a registry. The keys are stored with the
 * process, so its exit can release them without a scan. Thread-safe and non-blocking.
 *
 * <p>Add a key here before inserting it elsewhere, so that an exit always finds it. Add it again
 * afterwards: that fails if the process exited in between.
 */
public final class HeldKeys<K> {

  private final ProcessRuntime system;
  private final BiConsumer<K, Pid> clear;

  /** {@code clear} releases one key of a dead process. The rules of {@link ExitHook} apply. */
  public HeldKeys(ProcessSystem system, BiConsumer<K, Pid> clear) {
    this.system = ProcessRuntime.of(system);
    this.clear = clear;
  }

  /** Adds a key if it is absent. Returns false if {@code pid} is not a live local process. */
  public boolean add(K key, Pid pid) {
    system.onEffect();
    return attach(key, pid);
  }

  /** Like {@link #add}, for a key that a worker's host can undo. */
  boolean attach(K key, Pid pid) {
    ProcessCell cell = system.find(pid).orElse(null);
    return cell != null && cell.update(it -> it.addKey(this, key));
  }

  public void remove(K key, Pid pid) {
    system.onEffect();
    system.find(pid).ifPresent(cell -> cell.withRelations(it -> it.removeKey(this, key)));
  }

  @SuppressWarnings("unchecked") // only this object stores the keys
  public Set<K> of(Pid pid) {
    return (Set<K>)
        system
            .find(pid)
            .map(cell -> cell.withRelations(it -> CompactMap.orEmpty(it.held().get(this)).keys()))
            .map(Set::copyOf)
            .orElse(Set.of());
  }

  @SuppressWarnings("unchecked") // only this object stores the keys
  void release(Pid pid, CompactMap<Object, Boolean> keys) {
    keys.forEach((key, present) -> clear.accept((K) key, pid));
  }
}
