package io.roster.core.registry;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.carrier.Carriers;
import io.roster.core.internal.collection.KeyedListeners;
import io.roster.core.internal.process.HeldKeys;
import io.roster.core.naming.NameRegistry;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A node-local registry in which each key has one process and a value. Keys and values must be
 * immutable. Thread-safe; only {@link #await} and {@link #locked} block.
 *
 * <p>A key is released before its holder's links and monitors fire.
 *
 * @see <a href="https://hexdocs.pm/elixir/Registry.html">Registry</a>
 */
public final class UniqueRegistry<K, V> {

  private final ProcessSystem system;
  private final ConcurrentHashMap<K, Entry<V>> entries = new ConcurrentHashMap<>();
  private final HeldKeys<K> keysByPid;
  private final RegistryListeners<K, V> listeners;
  private final KeyLocks<K> locks;
  private final KeyWaiters<K> waiters;
  private final Metadata metadata = new Metadata();

  /** Told when a living holder loses a key. */
  final KeyedListeners<K, Runnable> standbys = new KeyedListeners<>();

  /** The holder of a key and its value. */
  public record Entry<V>(Pid pid, V value) {}

  /** The result of {@link #register}. */
  public sealed interface Claim {

    record Held() implements Claim {}

    /** The key was already taken, possibly by the same process. */
    record AlreadyRegistered(Pid owner) implements Claim {}

    record NotAlive() implements Claim {}
  }

  public UniqueRegistry(ProcessSystem system) {
    this.system = system;
    keysByPid = new HeldKeys<>(system, this::clear);
    listeners = new RegistryListeners<>(system);
    locks = new KeyLocks<>(system);
    waiters = new KeyWaiters<>(system);
  }

  /**
   * Finds a {@link #named} registry. The key and value types are not checked.
   *
   * @throws IllegalArgumentException if no registry of this kind has the name
   */
  @SuppressWarnings("unchecked") // documented as unchecked
  public static <K, V> UniqueRegistry<K, V> of(ProcessSystem system, String name) {
    return NamedRegistries.find(system, name, UniqueRegistry.class);
  }

  /** Names this registry until the system closes. Throws if the name is taken. */
  public UniqueRegistry<K, V> named(String name) {
    return NamedRegistries.add(system, name, this);
  }

  public UniqueRegistry<K, V> listen(RegistryListener<K, V> listener) {
    listeners.listen(listener);
    return this;
  }

  /** Registers {@code key} for a local process. */
  public Claim register(K key, Pid pid, V value) {
    if (!keysByPid.add(key, pid)) {
      return new Claim.NotAlive();
    }
    var entry = new Entry<>(pid, value);
    while (true) {
      Optional<Claim> claim = listeners.inOrder(pid, () -> insert(key, entry));
      if (claim.isPresent()) {
        return claim.get();
      }
      dropDead(key);
    }
  }

  /** Returns empty if a dead process still holds the key. */
  private Optional<Claim> insert(K key, Entry<V> entry) {
    Entry<V> holder = entries.putIfAbsent(key, entry);
    if (holder == null) {
      // A concurrent failed registration may have removed the key from the index.
      if (!keysByPid.add(key, entry.pid)) {
        entries.remove(key, entry);
        return Optional.of(new Claim.NotAlive());
      }
      listeners.registered(key, entry.pid, entry.value);
      waiters.claimed(key);
      return Optional.of(new Claim.Held());
    }
    if (holder.pid.equals(entry.pid)) {
      return Optional.of(new Claim.AlreadyRegistered(entry.pid));
    }
    if (system.isAlive(holder.pid)) {
      syncIndex(key, entry.pid);
      return Optional.of(new Claim.AlreadyRegistered(holder.pid));
    }
    return Optional.empty();
  }

  /**
   * Makes the index by pid agree with the entry. Every change calls this last, so the two agree
   * after concurrent changes.
   */
  private void syncIndex(K key, Pid pid) {
    boolean holds;
    do {
      holds = holds(key, pid);
      if (!holds) {
        keysByPid.remove(key, pid);
      } else if (!keysByPid.add(key, pid)) {
        clear(key, pid);
      }
    } while (holds(key, pid) != holds);
  }

  private boolean holds(K key, Pid pid) {
    Entry<V> present = entries.get(key);
    return present != null && present.pid.equals(pid);
  }

  /** Removes the entry of a process that is exiting, without waiting for its cleanup. */
  private void dropDead(K key) {
    Entry<V> holder = entries.get(key);
    if (holder != null && !system.isAlive(holder.pid)) {
      drop(key, holder);
    }
  }

  /** Releases {@code key}. Returns false if {@code pid} does not hold it. */
  public boolean unregister(K key, Pid pid) {
    return unregister(key, pid, value -> true);
  }

  /** Releases {@code key} only if its value matches. */
  public boolean unregister(K key, Pid pid, Predicate<? super V> unwanted) {
    for (Entry<V> holder = entries.get(key);
        holder != null && holder.pid.equals(pid) && unwanted.test(holder.value);
        holder = entries.get(key)) {
      if (drop(key, holder)) {
        syncIndex(key, pid);
        standbys.forEach(key, Runnable::run);
        return true;
      }
    }
    return false;
  }

  private boolean drop(K key, Entry<V> entry) {
    return listeners.inOrder(
        entry.pid,
        () -> {
          boolean dropped = entries.remove(key, entry);
          if (dropped) {
            listeners.unregistered(key, entry.pid);
          }
          return dropped;
        });
  }

  private void clear(K key, Pid dead) {
    boolean isFree = false;
    while (!isFree) {
      // The value may change between the read and the removal.
      Entry<V> holder = entries.get(key);
      isFree = holder == null || !holder.pid.equals(dead) || drop(key, holder);
    }
  }

  /**
   * Transfers {@code key} and its value atomically. If {@code to} exits meanwhile, the key is
   * released.
   *
   * @return false if {@code from} does not hold the key or {@code to} is dead
   */
  public boolean giveAway(K key, Pid from, Pid to) {
    if (!holds(key, from) || from.equals(to) || !keysByPid.add(key, to)) {
      return false;
    }
    boolean given = handOver(key, from, to);
    syncIndex(key, from);
    // The new holder's exit may have missed the entry.
    syncIndex(key, to);
    if (given) {
      standbys.forEach(key, Runnable::run);
      waiters.claimed(key);
    }
    return given && system.isAlive(to);
  }

  private boolean handOver(K key, Pid from, Pid to) {
    for (Entry<V> held = entries.get(key);
        held != null && held.pid.equals(from);
        held = entries.get(key)) {
      Entry<V> present = held;
      var given = new Entry<>(to, present.value);
      boolean replaced =
          listeners.inOrder(
              from,
              to,
              () -> {
                boolean changed = entries.replace(key, present, given);
                if (changed) {
                  listeners.unregistered(key, from);
                  listeners.registered(key, to, given.value);
                }
                return changed;
              });
      if (replaced) {
        return true;
      }
    }
    return false;
  }

  /** Waits until a process holds {@code key}. Returns empty on timeout. */
  public Optional<Entry<V>> await(K key, Duration timeout) {
    return waiters.await(key, () -> liveEntry(key), timeout);
  }

  private Optional<Entry<V>> liveEntry(K key) {
    return lookup(key).filter(entry -> system.isAlive(entry.pid));
  }

  /** The entry for {@code key}. Its process may just have exited. */
  public Optional<Entry<V>> lookup(K key) {
    Carriers.step();
    return Optional.ofNullable(entries.get(key));
  }

  /** The live process that holds {@code key}. */
  public Optional<Pid> whereis(K key) {
    return lookup(key).map(Entry::pid).filter(system::isAlive);
  }

  public Set<K> keys(Pid pid) {
    return keysByPid.of(pid);
  }

  public int size() {
    return entries.size();
  }

  /**
   * Updates a value. {@code change} is retried after a concurrent update.
   *
   * @return the new value, or empty if {@code pid} does not hold the key
   */
  public Optional<V> updateValue(K key, Pid pid, UnaryOperator<V> change) {
    // Not compute(): user code would block other keys in the same bin.
    for (Entry<V> held = entries.get(key);
        held != null && held.pid.equals(pid);
        held = entries.get(key)) {
      var changed = new Entry<>(pid, change.apply(held.value));
      if (entries.replace(key, held, changed)) {
        return Optional.of(changed.value);
      }
    }
    return Optional.empty();
  }

  /** The matching entries, unordered. */
  public List<Match<K, V>> select(BiPredicate<? super K, ? super V> wanted) {
    var found = new ArrayList<Match<K, V>>();
    entries.forEach(
        (key, entry) -> {
          if (wanted.test(key, entry.value)) {
            found.add(new Match<>(key, entry.pid, entry.value));
          }
        });
    return found;
  }

  /**
   * Runs {@code action} under a lock for {@code key}. Killing the holder interrupts it; the lock is
   * released when the action returns or throws.
   */
  public <T> T locked(K key, Supplier<T> action) {
    return locks.locked(key, action);
  }

  public Metadata metadata() {
    return metadata;
  }

  /** A view of this registry that maps each name to a key. */
  public NameRegistry asNames(Function<ProcessName, K> keyOf, V value) {
    return new RegistryNames<>(this, keyOf, value);
  }

  /** Creates a registry of names for use with {@link Via}. */
  public static NameRegistry ofNames(ProcessSystem system) {
    return new UniqueRegistry<ProcessName, Boolean>(system).asNames(name -> name, true);
  }
}
