package io.roster.testkit.drill.internal.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FleetVerdictTest {
  @ParameterizedTest
  @CsvSource({"0,1200,true", "0,1201,false", "1,1000,false"})
  void no_lease_may_end_and_the_heap_may_grow_by_a_fifth(int lost, long heap, boolean isPass) {
    var verdict = new FleetVerdict(10, 6, 0, new FleetVerdict.Harm(lost, 0, 0, 0, 0), 1000, heap);

    assertThat(verdict.isPass()).isEqualTo(isPass);
  }
}
