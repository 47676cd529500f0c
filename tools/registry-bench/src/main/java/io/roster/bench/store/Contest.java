package io.roster.bench.store;

import io.roster.bench.Rounds;
import io.roster.bench.load.Rig;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** A measurement that alternates between Roster and a peer. It runs when a row first needs it. */
final class Contest<T> {

  private final Once<List<RoundSeries<T>>> series;

  /** The peer's series is null if it does not run. */
  Contest(Rig rig, int rounds, RoundSeries<T> ours, @Nullable RoundSeries<T> theirs) {
    var all = theirs == null ? List.of(ours) : List.of(ours, theirs);
    series = new Once<>(() -> RoundSeries.alternate(all, rounds, rig.progress()));
  }

  /** Measures now, unless it has done so. */
  void run() throws Exception {
    var _ = series.get();
  }

  Rounds ours(ToDoubleFunction<T> figure) throws Exception {
    return series.get().getFirst().of(figure);
  }

  Rounds theirs(ToDoubleFunction<T> figure) throws Exception {
    return series.get().get(1).of(figure);
  }
}
