package io.roster.core.internal.holder;

import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.report.FailureLog;
import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The zombies of one node or client: the {@link Holder}s whose code has outlived its right.
 * Thread-safe.
 */
public final class ZombieWatch {
  private static final Logger LOG = Loggers.of("io.roster.reports");

  final Ticker ticker;
  final Timers timers;
  final @Nullable HolderJournal journal;

  /** Each has a thread that still runs, which limits their number. */
  final Set<Holder> zombies = ConcurrentHashMap.newKeySet();

  private final FailureLog log;

  public ZombieWatch(Ticker ticker, Timers timers, FailureLog log) {
    this(ticker, timers, log, HolderJournal.OF_JVM);
  }

  ZombieWatch(Ticker ticker, Timers timers, FailureLog log, @Nullable HolderJournal journal) {
    this.ticker = ticker;
    this.timers = timers;
    this.log = log;
    this.journal = journal;
  }

  /** The current thread begins a term, in which it runs {@code code}. */
  public Holder leader(String name, long token, Object code) {
    Optional<Thread> thread = Optional.of(Thread.currentThread());
    Supplier<String> type = () -> code.getClass().getNestHost().getName();
    var holder = new Holder(this, HolderKind.LEADER, type, () -> thread);
    holder.own(name, token);
    return holder;
  }

  /** The current thread has taken a lock, whose {@code name} has the prefix of locks. */
  public Holder lock(HolderKind kind, String name, long token) {
    Optional<Thread> thread = Optional.of(Thread.currentThread());
    return lock(kind, name, token, () -> thread.filter(Thread::isAlive));
  }

  /** The same for a process, which runs on any {@code thread}. */
  public Holder lock(HolderKind kind, String name, long token, Supplier<Optional<Thread>> thread) {
    var holder = new Holder(this, kind, AppFrames::caller, thread);
    holder.own(name, token);
    return holder;
  }

  void warn(StaleCode zombie) {
    var stack = new Throwable("the stack of the zombie");
    stack.setStackTrace(zombie.stack().toArray(StackTraceElement[]::new));
    log.warn(LOG, "zombie", "zombie: " + zombie.describe() + ". " + zombie.kind().remedy, stack);
  }

  /** {@code label} is that of a {@link HolderKind}. */
  public long count(String label) {
    return zombies.stream().filter(it -> it.kind().label().equals(label)).count();
  }

  public int count() {
    return zombies.size();
  }

  /** Up to {@code limit} of them with their present stacks, the oldest of these first. */
  public List<StaleCode> list(int limit) {
    return zombies.stream()
        .flatMap(it -> it.asZombie().stream())
        .limit(limit)
        .sorted(Comparator.comparingLong(StaleCode::millis).reversed())
        .toList();
  }
}
