package io.roster.node.locks.internal;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessInfo;
import io.roster.core.process.ProcessSystem;
import io.roster.net.internal.Waits;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The locks that are held on one node, and their end when it stops. Thread-safe. */
public final class LockHolders implements AutoCloseable {

  private static final Logger LOG = Loggers.of(LockHolders.class);
  private static final Duration POLL = Duration.ofMillis(10);

  /** {@code owner} is a {@link Pid} or a {@link Thread}. */
  public record Owned(ProcessName name, Object owner) {}

  private final ProcessSystem system;
  private final Map<Owned, LockHolder> held = new ConcurrentHashMap<>();
  private final Set<Pid> pids = ConcurrentHashMap.newKeySet();
  private volatile Predicate<Owned> refused = _ -> false;
  private volatile boolean isClosed;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  private LockHolders(ProcessSystem system) {
    this.system = system;
  }

  public static LockHolders of(ProcessSystem system) {
    return system.extension(LockHolders.class, () -> new LockHolders(system));
  }

  /** Who owns a lock that the current thread takes. */
  public Object currentOwner() {
    return system.current().<Object>map(ProcessContext::pid).orElseGet(Thread::currentThread);
  }

  public @Nullable LockHolder find(Owned lock) {
    return held.get(lock);
  }

  /** Check {@link #refuses} afterwards, because a stop may have missed the holder. */
  public void add(Owned lock, LockHolder holder) {
    held.put(lock, holder);
    pids.add(holder.pid());
    system.whenExited(
        holder.pid(),
        _ -> {
          held.remove(lock, holder);
          pids.remove(holder.pid());
        });
  }

  /** Whether the stop of this node forbids taking the lock. */
  public boolean refuses(Owned lock) {
    return isClosed || refused.test(lock);
  }

  /** Calls {@code listener} when {@link #refuses} may have become true. It must not block. */
  public void onRefusing(Runnable listener) {
    listeners.add(listener);
  }

  private void refuse(Predicate<Owned> locks) {
    refused = locks;
    listeners.forEach(Runnable::run);
  }

  public Set<Pid> pids() {
    return Set.copyOf(pids);
  }

  public boolean isHolder(Pid process) {
    return pids.contains(process);
  }

  /**
   * Waits for the code that runs under a lock, and refuses those locks meanwhile. A process that
   * keeps its lock between messages does not count, because only its stop releases that.
   */
  public void awaitBusy(Duration timeout, Set<?> exceptOwners) {
    var busy = new HashSet<>(held.keySet());
    busy.removeIf(lock -> exceptOwners.contains(lock.owner));
    Set<ProcessName> names = busy.stream().map(Owned::name).collect(Collectors.toSet());
    refuse(lock -> names.contains(lock.name));
    poll(
        timeout,
        () -> {
          busy.removeIf(lock -> !held.containsKey(lock) || isIdle(lock.owner));
          return busy.isEmpty();
        });
    refused = _ -> false; // terminate may need them
  }

  /** Waits for the last owners, and refuses all others for good. */
  public void awaitAll(Duration timeout, Set<?> exceptOwners) {
    refuse(
        lock ->
            held.keySet().stream()
                .noneMatch(it -> it.owner.equals(lock.owner) && !it.equals(lock)));
    Supplier<List<Owned>> busy =
        () ->
            held.keySet().stream()
                .filter(it -> !exceptOwners.contains(it.owner) && !isIdle(it.owner))
                .toList();
    poll(timeout, () -> busy.get().isEmpty());
    for (Owned lock : busy.get()) {
      LOG.warn("{}: stopping although {} still holds {}", system.node(), lock.owner, lock.name);
    }
  }

  private boolean isIdle(Object owner) {
    return owner instanceof Pid process
        && system.info(process).filter(it -> it.status() == ProcessInfo.Status.RUNNING).isEmpty();
  }

  private void poll(Duration timeout, BooleanSupplier isDone) {
    var _ = Waits.pollUninterruptibly(() -> isClosed || isDone.getAsBoolean(), POLL, timeout);
  }

  public boolean isClosed() {
    return isClosed;
  }

  /** No lock counts as held afterwards. Must precede whatever lets another node take one. */
  @Override
  public void close() {
    isClosed = true;
    listeners.forEach(Runnable::run);
  }
}
