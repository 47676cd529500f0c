package io.roster.node.fleet.internal.mail;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;

import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.mail.IndexedList.Index;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A durable timer.
 *
 * @param id random, or derived from the {@link Cause} of the handler that has set it
 * @param periodMillis zero unless it repeats with a period
 * @param failures of the current tick
 * @param retryMillis the time of the next attempt after a failure, or after it has yielded
 * @param handledMillis the due time of the last tick that was handled; negative if there is none,
 *     and zero if a node that does not know this component has written the timer
 */
public record StoredTimer(
    String key,
    long id,
    long dueMillis,
    long periodMillis,
    Packed message,
    int failures,
    long retryMillis,
    long handledMillis,
    Optional<TickRule> rule) {

  static final long NONE_HANDLED = -1;

  static final Index<StoredTimer> BY_KEY = new Index<>(comparing(StoredTimer::key));
  static final Index<StoredTimer> BY_TIME = new Index<>(comparingLong(StoredTimer::nextMillis));
  static final Index<StoredTimer> WITH_RULE = new Index<>(it -> it.rule.isPresent(), (_, _) -> 0);
  static final IndexedList.Kind<StoredTimer> TIMERS =
      new IndexedList.Kind<>(
          it ->
              it.key.length()
                  + it.message.bytes()
                  + it.rule.map(rule -> rule.cron().length()).orElse(0),
          List.of(BY_KEY, BY_TIME, WITH_RULE));

  long nextMillis() {
    return Math.max(1, Math.max(dueMillis, retryMillis));
  }

  UUID messageId() {
    return new UUID(id, dueMillis);
  }

  public boolean isCron() {
    return periodMillis == 0 && rule.isPresent();
  }

  boolean repeats() {
    return periodMillis != 0 || isCron();
  }

  Optional<StoredTimer> nextTick() {
    if (!repeats()) {
      return Optional.empty();
    }
    long next = isCron() ? rule.orElseThrow().tickAfter(dueMillis) : dueMillis + periodMillis;
    return Optional.of(
        new StoredTimer(key, id, next, periodMillis, message, 0, 0, dueMillis, rule));
  }

  /** The tick that takes the place of this one, if the timer skips missed ticks. */
  Optional<StoredTimer> laterTick(long nowMillis) {
    return rule.filter(TickRule::skipsMissed)
        .map(
            it ->
                isCron()
                    ? it.latestTick(dueMillis, nowMillis)
                    : nowMillis - (nowMillis - dueMillis) % periodMillis)
        .filter(latest -> latest > dueMillis)
        .map(
            latest ->
                new StoredTimer(key, id, latest, periodMillis, message, 0, 0, handledMillis, rule));
  }

  StoredTimer failed(long nextAttemptMillis) {
    return new StoredTimer(
        key,
        id,
        dueMillis,
        periodMillis,
        message,
        failures + 1,
        nextAttemptMillis,
        handledMillis,
        rule);
  }

  /** Lets the timers that are due by then go first. */
  StoredTimer yielding(long untilMillis) {
    return new StoredTimer(
        key, id, dueMillis, periodMillis, message, failures, untilMillis, handledMillis, rule);
  }

  StoredTimer withId(long next) {
    return new StoredTimer(
        key, next, dueMillis, periodMillis, message, failures, retryMillis, handledMillis, rule);
  }

  StoredTimer with(Packed next, Optional<TickRule> nextRule) {
    return new StoredTimer(
        key, id, dueMillis, periodMillis, next, failures, retryMillis, handledMillis, nextRule);
  }

  /** If that is not recorded, the tick before the next one counts as handled once it is past. */
  long lastHandledMillis(long nowMillis) {
    if (handledMillis != 0) {
      return handledMillis;
    }
    long previous = dueMillis - periodMillis;
    return periodMillis > 0 && previous <= nowMillis ? previous : NONE_HANDLED;
  }

  /** Whether a start that sets these times continues this timer. It can put off a future tick. */
  boolean isContinuedBy(long firstMillis, long period, long nowMillis) {
    return period == periodMillis
        && (dueMillis - firstMillis) % period == 0
        && (firstMillis <= dueMillis || dueMillis <= nowMillis);
  }
}
