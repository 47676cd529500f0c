package io.roster.node.fleet.internal.mail;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the timer that fires next: the oldest, unless it is refused or slower than its period.
 *
 * <p>A refusal begins a pause. The later timers get one attempt each during it, and then the oldest
 * is tried again.
 */
final class TimerTurns {

  private static final long PAUSE_MILLIS = 1_000;

  /** One slow tick may be an outage, after which the timers keep their order. */
  private static final int SLOW_TICKS = 2;

  /** When an overdue tick began, and how many before it have taken a period or more. */
  private record Lag(long elapsedMillis, int slowTicks) {}

  private final Map<String, Lag> lags = new HashMap<>();

  /** They take no send of a timer during this pause, so that none overtakes a refused one. */
  final Set<Addressee> fullReceivers = new HashSet<>();

  private IndexedList.@Nullable Cell<StoredTimer> lastRefused;

  /** Zero without a pause. */
  private long pausedUntilMillis;

  /** When a handler has to run next; zero for never. */
  long nextMillis(Mail mail) {
    long due = mail.handlerMillis();
    return due == 0
        ? 0
        : duringPause(mail).map(StoredTimer::nextMillis).orElse(Math.max(due, pausedUntilMillis));
  }

  private Optional<StoredTimer> duringPause(Mail mail) {
    Optional<StoredTimer> next =
        lastRefused == null
            ? mail.firstTimer()
            : mail.timerEntries().after(StoredTimer.BY_TIME, lastRefused);
    return next.filter(it -> it.nextMillis() < pausedUntilMillis);
  }

  /** Once {@link #nextMillis} has come: the timer, or empty if a dead letter is retried first. */
  Optional<StoredTimer> take(Mail mail) {
    Optional<StoredTimer> next = duringPause(mail);
    if (next.isPresent()) {
      return next;
    }
    pausedUntilMillis = 0;
    lastRefused = null;
    fullReceivers.clear();
    return mail.firstTimer().filter(_ -> mail.retriedLetter().isEmpty());
  }

  /** The tick after the one that begins now. */
  Optional<StoredTimer> nextTick(StoredTimer timer, long nowMillis, long elapsedMillis) {
    Optional<StoredTimer> next = timer.nextTick();
    Lag last = lags.remove(timer.key());
    if (next.isEmpty() || next.get().dueMillis() > nowMillis || timer.failures() > 0) {
      return next;
    }
    int slowTicks =
        last != null
                && elapsedMillis - last.elapsedMillis >= next.get().dueMillis() - timer.dueMillis()
            ? Math.min(SLOW_TICKS, last.slowTicks + 1)
            : 0;
    lags.put(timer.key(), new Lag(elapsedMillis, slowTicks));
    return slowTicks < SLOW_TICKS ? next : Optional.of(next.get().yielding(nowMillis));
  }

  /** {@code subject} is a timer or a dead letter of the mail. */
  void onRefused(Mail mail, Object subject, long nowMillis) {
    pausedUntilMillis = pausedUntilMillis == 0 ? nowMillis + PAUSE_MILLIS : pausedUntilMillis;
    if (subject instanceof StoredTimer timer) {
      lastRefused = mail.timerEntries().cellOf(timer);
      forget(timer.key());
    }
  }

  void forget(String key) {
    lags.remove(key);
  }
}
