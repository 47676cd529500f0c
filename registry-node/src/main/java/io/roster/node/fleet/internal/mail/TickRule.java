package io.roster.node.fleet.internal.mail;

import io.roster.worker.MissedTicks;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * How a timer repeats, unless it simply has a tick for each period. A stored format: append only.
 *
 * @param cron empty if the timer has a period. Never a macro, which the third release cannot read
 */
public record TickRule(String cron, ZoneId zone, boolean skipsMissed) {

  public static Optional<TickRule> ofPeriod(MissedTicks missed) {
    return skips(missed) ? Optional.of(new TickRule("", ZoneOffset.UTC, true)) : Optional.empty();
  }

  /** Throws {@link IllegalArgumentException} for a bad expression. */
  public static TickRule ofCron(String expression, ZoneId zone, MissedTicks missed) {
    String fields = CronTimes.expand(expression);
    var _ = CronTimes.of(fields);
    return new TickRule(fields, zone, skips(missed));
  }

  private static boolean skips(MissedTicks missed) {
    return switch (missed) {
      case ALL -> false;
      case LATEST -> true;
    };
  }

  boolean hasTimesOf(TickRule other) {
    return cron.equals(other.cron) && zone.equals(other.zone);
  }

  long tickAfter(long millis) {
    return CronTimes.of(cron).after(millis, zone);
  }

  /**
   * The last tick up to now, given an earlier one. A binary search, because there may be millions.
   */
  long latestTick(long tickMillis, long nowMillis) {
    long latest = tickMillis;
    long bound = nowMillis;
    while (tickAfter(latest) <= nowMillis) {
      long middle = latest + (bound - latest) / 2;
      long next = tickAfter(middle);
      if (next <= nowMillis) {
        latest = next;
      } else {
        bound = middle;
      }
    }
    return latest;
  }
}
