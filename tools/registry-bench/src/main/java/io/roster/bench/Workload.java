package io.roster.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One measurement. Each of its comparisons is a row in the results. */
public record Workload(
    String title, Unit unit, Measurement measurement, List<Comparison> comparisons) {

  /** Warms up, measures, and returns the result in the workload's unit. */
  public interface Measurement {

    Rounds measure(Effort effort) throws Exception;
  }

  /** One round of a measurement. */
  public interface Round {
    double measure(Effort effort) throws Exception;
  }

  /** {@code key} is the name of the workload in the peer's program. */
  public record Comparison(@Nullable Peer peer, String key, Threshold goal) {}

  public static Workload of(String title, Unit unit, Measurement measurement) {
    return new Workload(title, unit, measurement, List.of());
  }

  /** A workload with only one round. */
  public static Workload single(String title, Unit unit, Round round) {
    return of(title, unit, effort -> Rounds.of(round.measure(effort)));
  }

  public static Workload rate(String title, Measurement measurement) {
    return of(title, Unit.PER_SECOND, measurement);
  }

  /** Adds a comparison with the peer's workload {@code key}. */
  public Workload versus(Peer peer, String key, Threshold goal) {
    return with(new Comparison(peer, key, goal));
  }

  public Workload versus(Peer peer, String key, double factor) {
    return versus(peer, key, new Threshold.Ratio(factor));
  }

  /** Adds a comparison without a goal. */
  public Workload versus(Peer peer, String key) {
    return versus(peer, key, new Threshold.None());
  }

  /** The comparisons, or a row without a peer and a goal if there are none. */
  List<Comparison> rows() {
    return comparisons.isEmpty() ? withGoal(new Threshold.None()).comparisons : comparisons;
  }

  /** Adds a row without a peer. */
  public Workload withGoal(Threshold goal) {
    return with(new Comparison(null, "", goal));
  }

  public Workload atMost(double bound) {
    return withGoal(new Threshold.AtMost(bound));
  }

  /** Runs {@code step} before the measurement. */
  public Workload after(Effort.Body step) {
    Measurement both =
        effort -> {
          step.run();
          return measurement.measure(effort);
        };
    return new Workload(title, unit, both, comparisons);
  }

  Workload withPeers(Predicate<Peer> wanted) {
    var kept = comparisons.stream().filter(it -> it.peer() == null || wanted.test(it.peer()));
    return new Workload(title, unit, measurement, kept.toList());
  }

  private Workload with(Comparison comparison) {
    var all = new ArrayList<>(comparisons);
    all.add(comparison);
    return new Workload(title, unit, measurement, all);
  }
}
