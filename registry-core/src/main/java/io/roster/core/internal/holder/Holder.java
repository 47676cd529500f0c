package io.roster.core.internal.holder;

import io.roster.core.internal.holder.HolderEvent.Fact;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * One run of the code that holds a name, a lock or a term. It becomes a zombie if it has not ended
 * a short time after it has lost that right. Thread-safe.
 */
public final class Holder {
  /** How long code may run after its loss before it is reported. */
  static final Duration GRACE = Duration.ofSeconds(1);

  /** A thread can end without closing its lock. */
  private static final Duration THREAD_POLL = Duration.ofMillis(500);

  private static final int NAMES_SHOWN = 3;

  private record Name(String value, long token) {
    String shown() {
      return value + " (token " + token + ")";
    }
  }

  private final ZombieWatch watch;
  private final HolderKind kind;
  private final Supplier<String> code;
  private final Supplier<Optional<Thread>> thread;
  private final long id;

  // Guarded by this.
  private final List<Name> names = new ArrayList<>(1);
  private long lostNanos;
  private String reason = "";
  private boolean isStopping;
  private boolean isLost;
  private boolean hasEnded;

  /** {@code code} is needed only in a drill. {@code thread} is empty while no code runs. */
  Holder(
      ZombieWatch watch,
      HolderKind kind,
      Supplier<String> code,
      Supplier<Optional<Thread>> thread) {
    this.watch = watch;
    this.kind = kind;
    this.code = code;
    this.thread = thread;
    id = watch.journal == null ? 0 : watch.journal.nextId();
  }

  /** Adds a name, or a lock with its prefix. */
  public synchronized void own(String name, long token) {
    var owned = new Name(name, token);
    if (names.size() < NAMES_SHOWN && !names.contains(owned)) {
      names.add(owned);
    }
    note(Fact.OWNS, name, token, code);
  }

  /** The code has given the name up, and may run on. */
  synchronized void release(String name) {
    if (!isStopping) {
      names.removeIf(it -> it.value.equals(name));
      note(Fact.RELEASES, name, 0, () -> "");
    }
  }

  /** Ignores further releases, because a process that must exit uses its names until it does. */
  synchronized void keepNames() {
    isStopping = true;
  }

  /** Starts the grace, unless the code has ended or already lost its right. */
  public void lose(String why) {
    lose(why, GRACE, watch::warn);
  }

  /** The same for code that learns of the loss only when it checks. */
  public void lose(String why, CheckPace checks) {
    lose(why, GRACE.plus(checks.gap()), watch::warn);
  }

  void lose(String why, Duration grace, Consumer<StaleCode> report) {
    synchronized (this) {
      if (isLost || hasEnded) {
        return;
      }
      isLost = true;
      reason = why;
      lostNanos = watch.ticker.nowNanos();
      note(Fact.LOSES, "", grace.toMillis(), () -> why);
    }
    var unused = watch.timers.after(grace, () -> onGraceOver(report));
  }

  private void onGraceOver(Consumer<StaleCode> report) {
    Optional<StaleCode> zombie = asZombie();
    if (zombie.isEmpty()) {
      if (kind == HolderKind.LEASE_LOCK) {
        err(
            "never noticed that its lease had ended: the thread that took the lock had exited without unlocking");
      }
      end();
    } else if (zombie.get().stack().stream().anyMatch(Holder::isClosing)) {
      var unused = watch.timers.after(GRACE, () -> onGraceOver(report));
    } else if (linger(zombie.get())) {
      report.accept(zombie.get());
      if (kind == HolderKind.LOCK || kind == HolderKind.LEASE_LOCK) {
        endWithThread();
      }
    }
  }

  /** Code that cleans up as it should can wait there for two seconds while no node replies. */
  private static boolean isClosing(StackTraceElement frame) {
    return frame.getClassName().startsWith("io.roster.net.client.")
        && frame.getMethodName().equals("close");
  }

  private synchronized boolean linger(StaleCode zombie) {
    if (!hasEnded) {
      watch.zombies.add(this);
      note(Fact.LINGERS, zombie.code(), 0, () -> String.join("\n", zombie.frames()));
    }
    return !hasEnded;
  }

  private void endWithThread() {
    if (thread.get().isEmpty()) {
      end();
    } else if (watch.zombies.contains(this)) {
      var unused = watch.timers.after(THREAD_POLL, this::endWithThread);
    }
  }

  /** Tells a drill of a mistake that leaves no zombie. The holder is the subject of the text. */
  synchronized void err(String mistake) {
    note(Fact.ERRS, "", 0, () -> mistake);
  }

  /** The code has returned, or has closed its lock. */
  public synchronized void end() {
    note(Fact.ENDS, "", 0, () -> "");
    hasEnded = true;
    if (isLost) {
      watch.zombies.remove(this);
    }
  }

  synchronized boolean isLost() {
    return isLost;
  }

  HolderKind kind() {
    return kind;
  }

  Optional<StaleCode> asZombie() {
    return thread.get().map(it -> List.of(it.getStackTrace())).map(this::withStack);
  }

  private synchronized StaleCode withStack(List<StackTraceElement> stack) {
    return new StaleCode(
        kind,
        kind == HolderKind.PROCESS ? code.get() : "",
        names.stream().map(Name::shown).collect(Collectors.joining(", ")),
        reason,
        Duration.ofNanos(watch.ticker.nowNanos() - lostNanos).toMillis(),
        stack);
  }

  private void note(Fact fact, String name, long number, Supplier<String> text) {
    if (watch.journal != null && !hasEnded) {
      watch.journal.add(
          new HolderEvent(System.currentTimeMillis(), fact, id, kind, name, number, text.get()));
    }
  }
}
