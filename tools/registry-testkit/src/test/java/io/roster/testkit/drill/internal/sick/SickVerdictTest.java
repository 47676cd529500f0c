package io.roster.testkit.drill.internal.sick;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.drill.internal.sick.SickVerdict.Round;
import io.roster.testkit.drill.internal.sick.SickVerdict.Sample;
import io.roster.testkit.drill.internal.sick.SickVerdict.Times;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SickVerdictTest {
  @ParameterizedTest
  @CsvSource({"10,0,0,true", "11,0,0,false", "0,10,0,true", "5,6,0,false", "0,0,1,false"})
  void each_round_may_have_ten_slow_or_failed_requests_in_a_thousand_and_lose_no_lease(
      int slow, int failed, int leasesLost, boolean isPass) {
    var verdict = new SickVerdict(List.of(round(0, 0, 0), round(slow, failed, leasesLost)));

    assertThat(verdict.isPass()).isEqualTo(isPass);
    assertThat(verdict.summary().replace(" ", "")).contains("|n1|1000|" + (slow + failed) + "|");
    assertThat(verdict.toJson()).contains("\"late\":" + (slow + failed)).doesNotContain("failed");
    assertThat(Times.parse(verdict.rounds().getLast().requests().toJson()).failed())
        .isEqualTo(failed);
  }

  private static Round round(int slow, int failed, int leasesLost) {
    var samples =
        new ArrayList<>(Collections.nCopies(1000 - slow - failed, new Sample(999, false)));
    samples.addAll(Collections.nCopies(slow, new Sample(1000, false)));
    samples.addAll(Collections.nCopies(failed, new Sample(1, true)));
    return new Round("n1", false, Times.of(samples), leasesLost, 0);
  }
}
