package io.roster.bench;

import com.google.common.math.Quantiles;
import com.google.common.primitives.Doubles;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.DoubleUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The figures that the rounds of one measurement gave. There is at least one.
 *
 * @param firstMinute the rounds of the {@link FirstMinute}, if they were recorded
 */
public record Rounds(List<Double> figures, @Nullable Rounds firstMinute) {

  public Rounds(List<Double> figures) {
    this(figures, null);
  }

  public Rounds withFirstMinute(@Nullable Rounds early) {
    return new Rounds(figures, early);
  }

  public static Rounds of(double... figures) {
    return new Rounds(List.copyOf(Doubles.asList(figures)));
  }

  /** Runs {@code round} so many times. */
  public static Rounds repeat(int count, Callable<Double> round) throws Exception {
    var figures = new double[count];
    for (int i = 0; i < count; i++) {
      figures[i] = round.call();
    }
    return of(figures);
  }

  public double median() {
    return Quantiles.median().compute(figures);
  }

  public double lowest() {
    return Collections.min(figures);
  }

  public double highest() {
    return Collections.max(figures);
  }

  public int count() {
    return figures.size();
  }

  public Rounds map(DoubleUnaryOperator change) {
    return new Rounds(
        figures.stream().map(change::applyAsDouble).toList(),
        firstMinute == null ? null : firstMinute.map(change));
  }

  /** The median, and the range if there are several rounds. */
  @Override
  public String toString() {
    return count() == 1
        ? ResultLines.text(median())
        : "%s (%s–%s)"
            .formatted(
                ResultLines.text(median()),
                ResultLines.text(lowest()),
                ResultLines.text(highest()));
  }
}
