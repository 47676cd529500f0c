package io.roster.testkit.drill.internal.workers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CpuTimesTest {

  @Test
  void steal_and_work_are_shares_of_the_time_between_two_readings() {
    var before = CpuTimes.parse("cpu  100 0 100 700 0 0 0 100 50 0");
    var after = CpuTimes.parse("cpu  150 0 150 750 0 0 0 150 90 0");

    assertThat(after.percentStolenSince(before)).isEqualTo(25);
    assertThat(after.percentBusySince(before)).isEqualTo(75);
  }

  @Test
  void a_system_without_the_counter_reports_no_steal() {
    var times = CpuTimes.parse("cpu  100 0 100 700");

    assertThat(times.percentStolenSince(times)).isZero();
  }
}
