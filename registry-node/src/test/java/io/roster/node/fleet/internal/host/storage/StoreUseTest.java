package io.roster.node.fleet.internal.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.fleet.internal.memory.Census;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreUseTest {

  @ParameterizedTest(name = "types: {0}, running: {1}, states before: {2}, lost before: {3}")
  @CsvSource({
    "false, false, 0, 0, false",
    "false, false, 0, 9, false",
    "true,  false, 0, 0, false",
    "true,  false, 0, 9, true",
    "true,  true,  0, 0, true",
    "false, false, 1, 0, true"
  })
  void a_loss_counts_only_if_there_may_have_been_workers(
      boolean hasTypes, boolean runsWorkers, long states, int lost, boolean counts) {
    var use = new StoreUse(() -> hasTypes, () -> runsWorkers);
    use.observe();
    var _ = use.isUsed(report(states, lost));

    assertThat(use.isUsed(report(0, 9))).isEqualTo(counts);
    assertThat(use.isNeedless()).isEqualTo(!hasTypes && states == 0);
  }

  private static Census.Report report(long states, int lost) {
    return new Census.Report(1, 0, states, Map.of(), lost, 0, 0, 0, List.of());
  }
}
