package io.roster.junit.application;

import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * {@code -Dapplications.first=S -Dapplications.seeds=N} runs other seeds. Odd ones have a quorum.
 */
class RandomApplicationsTest {

  private static final int FAULTS = 8;

  static LongStream seeds() {
    long first = Long.getLong("applications.first", 0);
    return LongStream.range(first, first + Long.getLong("applications.seeds", 2));
  }

  static LongStream furtherSeeds() {
    return LongStream.range(2, 100);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void each_singleton_runs_once_and_no_monitor_is_wrong(long seed) {
    check(seed);
  }

  @Tag("slow")
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("furtherSeeds")
  void further_seeds_keep_the_rules(long seed) {
    check(seed);
  }

  private static void check(long seed) {
    var random = new SplittableRandom(seed);
    var blueprint = Blueprint.of(random, seed % 2 != 0);
    var journal = new Journal();
    try (var deployment = new Deployment(blueprint, journal, random)) {
      var rules = new ApplicationRules(blueprint, deployment, journal);
      try {
        step(rules, deployment::start, true);
        for (int i = 0; i < FAULTS; i++) {
          step(rules, deployment::applyFault, random.nextInt(4) > 0);
        }
        step(rules, deployment::heal, false);
        step(rules, deployment::restartStopped, true);
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed %d: %s\n%s\n%s".formatted(seed, e, blueprint, journal), e);
      }
    }
  }

  /** Without {@code recovers}, the next fault comes before any timer of the application. */
  private static void step(ApplicationRules rules, Runnable change, boolean recovers) {
    var before = rules.journal().living();
    var lists = rules.majorityLists();
    change.run();
    rules.checkConflictsLeftAnOwner(before);
    rules.checkMonitors();
    if (recovers) {
      rules.awaitRecovery(lists);
      rules.checkWorkers();
      rules.checkMonitors();
    }
  }
}
