package io.roster.junit;

import io.roster.core.time.Ticker;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;

/** The date and time that goes with the timers of a test cluster. */
record TestClock(Instant start, Ticker ticker) implements InstantSource {

  @Override
  public Instant instant() {
    return start.plusNanos(ticker.nowNanos());
  }

  Clock utc() {
    return withZone(ZoneOffset.UTC);
  }

  /** Returns this clock in place of a system clock, and any other object unchanged. */
  Object replaceSystemClock(Object provided) {
    return provided instanceof Clock clock && clock.equals(Clock.system(clock.getZone()))
        ? withZone(clock.getZone())
        : provided;
  }
}
