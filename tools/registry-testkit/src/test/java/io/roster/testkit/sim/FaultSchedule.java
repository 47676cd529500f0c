package io.roster.testkit.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The faults of one run. They are chosen before the run, so that a failing schedule can be shrunk.
 *
 * <p>Shrinking costs one run for each fault and accepts any failure, so its result may differ from
 * the original one. A change to the simulator changes which run a seed produces.
 *
 * {@snippet :
 * // A test, for each of SeedRange.seeds(200). check() shrinks a schedule that fails.
 * var schedule = FaultSchedule.random(new SplittableRandom(seed), kinds, period, gap, length);
 * schedule.check(seed, (simulation, faults) -> {
 *   var cluster = new MyCluster(simulation);
 *   simulation.invariant("one owner", cluster::checkOwners);
 *   faults.run(simulation, fault -> {
 *     SimScheduler node = fault.target(cluster.schedulers());
 *     node.pause(); // or node.crash(), network.split(sides), ... depending on fault.kind()
 *     return node::resume;
 *   });
 *   simulation.runUntil("converged", Duration.ofSeconds(30), cluster::isConverged);
 * });
 * }
 *
 * @param <K> the kinds of fault that the simulated protocol knows, usually an enum
 */
public record FaultSchedule<K>(List<FaultSchedule.Fault<K>> faults) {

  /**
   * One fault.
   *
   * @param atMillis its start, counted from the call of {@link FaultSchedule#run}
   * @param which selects the target, modulo the number of candidates
   * @param other selects a second target, or seeds further random choices
   */
  public record Fault<K>(K kind, int atMillis, int forMillis, int which, int other) {
    public <T> T target(List<T> candidates) {
      return candidates.get(which % candidates.size());
    }

    public <T> T otherTarget(List<T> candidates) {
      return candidates.get(other % candidates.size());
    }
  }

  public FaultSchedule {
    faults = List.copyOf(faults);
  }

  /**
   * Faults that start within {@code period}, at most {@code gapMax} apart, and may overlap. List a
   * kind several times to make it more likely.
   */
  public static <K> FaultSchedule<K> random(
      RandomGenerator random, List<K> kinds, Duration period, Duration gapMax, Duration lengthMax) {
    var faults = new ArrayList<Fault<K>>();
    for (int at = 0; at < period.toMillis(); at += millis(random, gapMax)) {
      K kind = kinds.get(random.nextInt(kinds.size()));
      faults.add(
          new Fault<>(
              kind,
              at,
              millis(random, lengthMax),
              random.nextInt(100_000),
              random.nextInt(100_000)));
    }
    return new FaultSchedule<>(faults);
  }

  private static int millis(RandomGenerator random, Duration max) {
    return 1 + random.nextInt((int) max.toMillis());
  }

  public boolean has(K kind) {
    return faults.stream().anyMatch(fault -> fault.kind().equals(kind));
  }

  /**
   * Runs the simulation until the last fault has ended.
   *
   * @param inject starts a fault and returns the action that ends it
   */
  public void run(Simulation simulation, Function<Fault<K>, Runnable> inject) {
    int endMillis = 0;
    for (var fault : faults) {
      simulation.after(Duration.ofMillis(fault.atMillis()), () -> start(simulation, fault, inject));
      endMillis = Math.max(endMillis, fault.atMillis() + fault.forMillis());
    }
    simulation.runFor(Duration.ofMillis(endMillis));
  }

  private void start(Simulation simulation, Fault<K> fault, Function<Fault<K>, Runnable> inject) {
    simulation.note("---- " + fault);
    Runnable end = inject.apply(fault);
    simulation.after(
        Duration.ofMillis(fault.forMillis()),
        () -> {
          simulation.note("---- end of " + fault);
          end.run();
        });
  }

  /**
   * Runs {@code test} in a new simulation. If it fails, removes the faults that the failure does
   * not need and repeats the run with a full trace.
   *
   * @throws AssertionError with the seed, the remaining faults and the trace
   */
  public void check(long seed, BiConsumer<Simulation, FaultSchedule<K>> test) {
    try {
      test.accept(new Simulation(seed, false), this);
    } catch (AssertionError | RuntimeException first) {
      var shrunk = shrink(seed, test);
      var simulation = new Simulation(seed);
      try {
        test.accept(simulation, shrunk);
      } catch (AssertionError | RuntimeException e) {
        AssertionError failure = simulation.explain("the test failed", e);
        String message =
            "-Dsim.seed=%d fails with %s%n%s".formatted(seed, shrunk.faults, failure.getMessage());
        // As a cause, the failure would print its trace a second time.
        var error = new AssertionError(message, failure.getCause());
        error.setStackTrace(e.getStackTrace());
        throw error;
      }
      throw new AssertionError("seed " + seed + " failed, but is not deterministic", first);
    }
  }

  private FaultSchedule<K> shrink(long seed, BiConsumer<Simulation, FaultSchedule<K>> test) {
    var shortest = this;
    // Last first: removing a fault does not change the run before it.
    for (var fault : faults.reversed()) {
      var fewer = new ArrayList<>(shortest.faults);
      fewer.remove(fault);
      var shorter = new FaultSchedule<>(fewer);
      try {
        test.accept(new Simulation(seed, false), shorter);
      } catch (AssertionError | RuntimeException _) {
        shortest = shorter;
      }
    }
    return shortest;
  }
}
