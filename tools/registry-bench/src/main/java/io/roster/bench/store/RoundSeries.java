package io.roster.bench.store;

import io.roster.bench.Effort;
import io.roster.bench.ResultLines;
import io.roster.bench.Rounds;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rounds of one measurement. Series take turns, because the speed of a machine drifts by more
 * than most changes gain. A failure ends only its own series.
 */
final class RoundSeries<T> {

  private final String title;
  private final Effort.Body warmUp;
  private final Callable<T> round;
  private final List<T> results = new ArrayList<>();
  private @Nullable Exception failure;

  RoundSeries(String title, Effort.Body warmUp, Callable<T> round) {
    this.title = title;
    this.warmUp = warmUp;
    this.round = round;
  }

  /** Warms up all series, runs their rounds in turn, and returns them. */
  static <T> List<RoundSeries<T>> alternate(
      List<RoundSeries<T>> all, int rounds, Consumer<String> progress) throws InterruptedException {
    for (var series : all) {
      series.attempt(series.warmUp);
    }
    for (int i = 0; i < rounds; i++) {
      for (var series : all) {
        series.attempt(() -> series.runRound(progress));
      }
    }
    return all;
  }

  private void runRound(Consumer<String> progress) throws Exception {
    T result = round.call();
    results.add(result);
    progress.accept(
        "%s, round %d: %s"
            .formatted(
                title,
                results.size(),
                result instanceof Double figure ? ResultLines.text(figure) : result));
  }

  private void attempt(Effort.Body step) throws InterruptedException {
    try {
      if (failure == null) {
        step.run();
      }
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      failure = e;
    }
  }

  /** One figure of each round. Throws the failure of the series. */
  Rounds of(ToDoubleFunction<T> figure) throws Exception {
    if (failure != null) {
      throw failure;
    }
    return Rounds.of(results.stream().mapToDouble(figure).toArray());
  }
}
