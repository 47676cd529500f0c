package io.roster.node.common.internal.meters;

import static java.util.stream.Collectors.toMap;

import java.util.Comparator;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The workers of one type that an operator looks at first. The components are JSON keys. A count
 * can be too low, but not too high.
 *
 * @param busiest in the last minute
 * @param failing in the last 15 minutes
 */
public record NotableIds(List<Busy> busiest, List<Failing> failing) {

  public static final NotableIds NONE = new NotableIds(List.of(), List.of());

  /** A worker and the messages that it has handled. */
  public record Busy(String name, long messages) {
    Busy plus(Busy other) {
      return new Busy(name, messages + other.messages);
    }
  }

  /**
   * A worker and its last error.
   *
   * @param failures of its handlers, processes and starts. Each may have failed a call too
   */
  public record Failing(
      String name, long failedCalls, long failures, String lastError, long lastErrorMs) {
    Failing plus(Failing other) {
      Failing last = other.lastErrorMs > lastErrorMs ? other : this;
      return new Failing(
          name,
          failedCalls + other.failedCalls,
          failures + other.failures,
          last.lastError,
          last.lastErrorMs);
    }
  }

  /** Adds up the rows of each worker, and keeps the {@code limit} highest of each list. */
  public static NotableIds merge(List<NotableIds> parts, int limit) {
    var busiest =
        sum(parts.stream().flatMap(it -> it.busiest.stream()), Busy::name, Busy::plus)
            .sorted(Comparator.comparingLong(Busy::messages).reversed().thenComparing(Busy::name));
    var failing =
        sum(parts.stream().flatMap(it -> it.failing.stream()), Failing::name, Failing::plus)
            .sorted(
                Comparator.<Failing>comparingLong(it -> Math.max(it.failedCalls, it.failures))
                    .thenComparingLong(Failing::lastErrorMs)
                    .reversed());
    return new NotableIds(busiest.limit(limit).toList(), failing.limit(limit).toList());
  }

  private static <T> Stream<T> sum(
      Stream<T> rows, Function<T, String> name, BinaryOperator<T> plus) {
    return rows.collect(toMap(name, row -> row, plus)).values().stream();
  }
}
