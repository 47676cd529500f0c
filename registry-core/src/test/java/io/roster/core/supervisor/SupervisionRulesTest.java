package io.roster.core.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which specifications a supervisor keeps, and when it shuts down automatically. */
class SupervisionRulesTest {

  @ParameterizedTest(name = "{0}, dynamic: {1}, forgotten: {2}")
  @CsvSource({
    "PERMANENT, false, false",
    "PERMANENT, true, true",
    "TRANSIENT, false, false",
    "TRANSIENT, true, true",
    "TEMPORARY, false, true",
    "TEMPORARY, true, true",
  })
  void stopped_temporary_and_dynamic_children_are_removed(
      Restart restart, boolean dynamic, boolean forgotten) {
    for (RestartStrategy strategy : RestartStrategy.values()) {
      for (AutoShutdown autoShutdown : AutoShutdown.values()) {
        var config = new SupervisorConfig(strategy, RestartLimit.DEFAULT, autoShutdown, dynamic, 1);

        assertThat(config.forgets(ChildPolicy.WORKER.withRestart(restart))).isEqualTo(forgotten);
      }
    }
  }

  @ParameterizedTest(name = "{0}, significant: {1}, another left: {2}, due: {3}")
  @CsvSource({
    "NEVER, false, false, false",
    "NEVER, true, false, false",
    "NEVER, true, true, false",
    "ANY_SIGNIFICANT, false, false, false",
    "ANY_SIGNIFICANT, false, true, false",
    "ANY_SIGNIFICANT, true, false, true",
    "ANY_SIGNIFICANT, true, true, true",
    "ALL_SIGNIFICANT, false, false, false",
    "ALL_SIGNIFICANT, false, true, false",
    "ALL_SIGNIFICANT, true, false, true",
    "ALL_SIGNIFICANT, true, true, false",
  })
  void a_significant_exit_can_stop_the_supervisor(
      AutoShutdown autoShutdown, boolean significant, boolean left, boolean due) {
    ChildPolicy policy = ChildPolicy.WORKER.withRestart(Restart.TRANSIENT);
    ChildPolicy ended = significant ? policy.asSignificant(Restart.TRANSIENT) : policy;

    assertThat(autoShutdown.isDue(ended, left)).isEqualTo(due);
  }
}
