package io.roster.core.registry;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.HeldKeys;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.process.ProcessSystem;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A node-local registry with any number of entries per key, for topics and groups. Keys and values
 * must be immutable. Thread-safe; only {@link #dispatchInParallel} and {@link #locked} block.
 *
 * <p>A process may register the same key several times. Its entries are removed before its links
 * and monitors fire.
 *
 * @see <a href="https://hexdocs.pm/elixir/Registry.html">Registry</a>
 */
public final class DuplicateRegistry<K, V> {

  /** Entries per thread in a parallel dispatch. */
  private static final int CHUNK = 256;

  private static final int PARTITIONS_MAX = 1 << 10;

  private final ProcessSystem system;
  private final Holders<K, V>[] partitions;
  private final HeldKeys<K> keysByPid;
  private final RegistryListeners<K, V> listeners;
  private final KeyLocks<K> locks;
  private final Metadata metadata = new Metadata();

  public DuplicateRegistry(ProcessSystem system) {
    this(system, 1);
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // generic array creation
  private DuplicateRegistry(ProcessSystem system, int partitions) {
    this.system = system;
    this.partitions = new Holders[partitions];
    Arrays.setAll(this.partitions, index -> new Holders<K, V>());
    keysByPid = new HeldKeys<>(system, this::drop);
    listeners = new RegistryListeners<>(system);
    locks = new KeyLocks<>(system);
  }

  /**
   * Creates a registry that partitions each key's entries by pid. This reduces contention on keys
   * with many entries, but every lookup reads all partitions.
   *
   * @param partitions 1 to 1,024; usually the number of processors
   */
  public static <K, V> DuplicateRegistry<K, V> partitionedByPid(
      ProcessSystem system, int partitions) {
    if (partitions < 1 || partitions > PARTITIONS_MAX) {
      throw new IllegalArgumentException(
          "expected 1 to %d partitions, got: %d".formatted(PARTITIONS_MAX, partitions));
    }
    return new DuplicateRegistry<>(system, partitions);
  }

  private Holders<K, V> partition(Pid pid) {
    return partitions[partitionOf(pid)];
  }

  /** Uses the high bits of the hash, because the partition's map uses the low bits. */
  int partitionOf(Pid pid) {
    long spread = Integer.toUnsignedLong(pid.hashCode() * 0x9E3779B9);
    return (int) ((spread * partitions.length) >>> Integer.SIZE);
  }

  /**
   * Finds a {@link #named} registry. The key and value types are not checked.
   *
   * @throws IllegalArgumentException if no registry of this kind has the name
   */
  @SuppressWarnings("unchecked") // documented as unchecked
  public static <K, V> DuplicateRegistry<K, V> of(ProcessSystem system, String name) {
    return NamedRegistries.find(system, name, DuplicateRegistry.class);
  }

  /** Names this registry until the system closes. Throws if the name is taken. */
  public DuplicateRegistry<K, V> named(String name) {
    return NamedRegistries.add(system, name, this);
  }

  public DuplicateRegistry<K, V> listen(RegistryListener<K, V> listener) {
    listeners.listen(listener);
    return this;
  }

  /** Adds an entry for a local process. Returns false if the process is dead. */
  public boolean register(K key, Pid pid, V value) {
    return keysByPid.add(key, pid) && listeners.inOrder(pid, () -> insert(key, pid, value));
  }

  private boolean insert(K key, Pid pid, V value) {
    partition(pid).add(key, pid, value);
    if (!system.isAlive(pid)) {
      // The exit may have missed this entry. Earlier entries go with it, so report their removal.
      boolean earlier = values(key, pid).size() > 1;
      if (partition(pid).remove(key, pid) > 0 && earlier) {
        listeners.unregistered(key, pid);
      }
      return false;
    }
    listeners.registered(key, pid, value);
    return true;
  }

  /** Removes all entries of {@code pid} for {@code key}. Returns whether there were any. */
  public boolean unregister(K key, Pid pid) {
    // Forget the key first, so that a concurrent registration stays tracked.
    keysByPid.remove(key, pid);
    return drop(key, pid);
  }

  /** Removes the matching entries of {@code pid} for {@code key} and returns their number. */
  public int unregister(K key, Pid pid, Predicate<? super V> unwanted) {
    int[] taken = {0};
    boolean gone =
        listeners.inOrder(
            pid,
            () -> {
              taken[0] = partition(pid).remove(key, pid, unwanted);
              boolean last = taken[0] > 0 && values(key, pid).isEmpty();
              if (last) {
                listeners.unregistered(key, pid);
              }
              return last;
            });
    if (gone) {
      keysByPid.remove(key, pid);
    }
    return taken[0];
  }

  private boolean drop(K key, Pid pid) {
    return listeners.inOrder(
        pid,
        () -> {
          boolean dropped = partition(pid).remove(key, pid) > 0;
          if (dropped) {
            listeners.unregistered(key, pid);
          }
          return dropped;
        });
  }

  /** The entries for {@code key}, unordered. */
  public List<Match<K, V>> lookup(K key) {
    var found = new ArrayList<Match<K, V>>();
    for (Holders<K, V> partition : partitions) {
      partition.forEach(key, (pid, values) -> collect(key, pid, values, found));
    }
    return found;
  }

  /** The values of {@code pid} for {@code key}, in registration order. */
  public List<V> values(K key, Pid pid) {
    return partition(pid).values(key, pid);
  }

  public Set<K> keys(Pid pid) {
    return keysByPid.of(pid);
  }

  /** The number of processes registered for {@code key}. */
  public int count(K key) {
    int count = 0;
    for (Holders<K, V> partition : partitions) {
      count += partition.count(key);
    }
    return count;
  }

  /** The number of entries. Takes linear time. */
  public long size() {
    long[] size = {0};
    for (Holders<K, V> partition : partitions) {
      partition.forEach((key, of) -> of.forEach((pid, values) -> size[0] += values.size()));
    }
    return size[0];
  }

  /** The matching entries, unordered. */
  public List<Match<K, V>> select(BiPredicate<? super K, ? super V> wanted) {
    var found = new ArrayList<Match<K, V>>();
    for (Holders<K, V> partition : partitions) {
      partition.forEach(
          (key, of) ->
              of.forEach(
                  (pid, values) -> {
                    for (V value : values) {
                      if (wanted.test(key, value)) {
                        found.add(new Match<>(key, pid, value));
                      }
                    }
                  }));
    }
    return found;
  }

  private static <K, V> void collect(K key, Pid pid, List<V> values, List<Match<K, V>> found) {
    for (V value : values) {
      found.add(new Match<>(key, pid, value));
    }
  }

  /** See {@link UniqueRegistry#locked}. The lock does not block registrations. */
  public <T> T locked(K key, Supplier<T> action) {
    return locks.locked(key, action);
  }

  public Metadata metadata() {
    return metadata;
  }

  /** Sends {@code message} to every process registered for {@code key} and returns their number. */
  public int publish(K key, Object message) {
    return publish(key, message, Pid.outside(system.node()));
  }

  public int publish(K key, Object message, Pid except) {
    int[] sent = {0};
    for (Holders<K, V> partition : partitions) {
      partition.forEach(
          key,
          (pid, values) -> {
            if (!pid.equals(except)) {
              ProcessRuntime.of(system).onUnseen(system.send(pid, message));
              sent[0]++;
            }
          });
    }
    return sent[0];
  }

  /** Calls {@code action} for each entry of {@code key} on the caller's thread. */
  public void dispatch(K key, Consumer<Match<K, V>> action) {
    lookup(key).forEach(action);
  }

  /**
   * Calls {@code action} for each entry of {@code key} on several threads and waits for them.
   * Exceptions are reported and do not stop the dispatch.
   */
  public void dispatchInParallel(K key, Consumer<Match<K, V>> action) {
    var parts = new ArrayList<Thread>();
    for (Holders<K, V> partition : partitions) {
      var all = new ArrayList<Match<K, V>>();
      partition.forEach(key, (pid, values) -> collect(key, pid, values, all));
      for (int from = 0; from < all.size(); from += CHUNK) {
        parts.add(begin(all.subList(from, Math.min(from + CHUNK, all.size())), action));
      }
    }
    try {
      for (Thread part : parts) {
        part.join();
      }
    } catch (InterruptedException e) {
      throw system.interrupted("dispatching to " + key);
    }
  }

  private Thread begin(List<Match<K, V>> part, Consumer<Match<K, V>> action) {
    return Thread.ofVirtual()
        .name("dispatch@" + system.node().name())
        .start(() -> part.forEach(match -> system.guarded("dispatch", () -> action.accept(match))));
  }
}
