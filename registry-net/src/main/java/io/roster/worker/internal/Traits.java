package io.roster.worker.internal;

import io.roster.core.internal.pace.Doubling;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * What a type stores beside its workers' states. See the methods of {@code WorkerType}.
 *
 * @param keysKept present if calls are applied exactly once
 * @param storesOnChange whether an initial state is never stored
 * @param migrations by the version that they read
 */
public record Traits<S>(
    Optional<Duration> keysKept,
    int outboxMax,
    Retries retries,
    Optional<Function<S, ? extends Collection<String>>> tags,
    Optional<Function<S, ? extends Collection<String>>> topics,
    Optional<View<S>> view,
    Optional<Duration> expiry,
    boolean storesOnChange,
    boolean rollsBack,
    int version,
    Map<Integer, Migration<S>> migrations) {

  /** How a stored message is repeated while its handler throws. */
  public record Retries(int attemptsMax, Duration firstDelay) {

    public static final Retries DEFAULT = new Retries(8, Duration.ofMillis(500));

    /** The delay stops growing after so many failures. */
    private static final int DOUBLINGS_MAX = 7;

    /** The delay after the failure with this number, from one. */
    public long delayMillis(int failures) {
      return Doubling.delay(
          firstDelay.toMillis(), Long.MAX_VALUE, Math.min(failures - 1, DOUBLINGS_MAX));
    }
  }

  /** Converts the stored form of an earlier version to a current state. */
  public record Migration<S>(Type form, Function<Object, S> upgrade) {}

  /** The record that SQL shows of a state. */
  public record View<S>(Class<?> type, Function<S, ?> derive) {}

  public boolean isExactlyOnce() {
    return keysKept.isPresent();
  }
}
