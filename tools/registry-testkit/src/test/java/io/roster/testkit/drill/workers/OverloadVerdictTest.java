package io.roster.testkit.drill.workers;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OverloadVerdictTest {
  private final OverloadVerdict verdict = new OverloadVerdict(_ -> {});

  @BeforeEach
  void begin() {
    verdict.begin(Overload.CASTS);
  }

  @ParameterizedTest
  @CsvSource({
    "10, 0, 0, true",
    "7, 3, 0, true",
    "7, 2, 1, false",
    "11, 0, 0, false",
    "0, 10, 0, false"
  })
  void every_accepted_message_is_handled_once_or_counted(
      int handled, int dropped, int lost, boolean isSafe) {
    var sent = new Outcomes();
    sent.add(new CallResult.Replied<>(true), 10);
    sent.add(new CallResult.Failed<>(new CallFailure.NotSent("full")), 5);

    verdict.account(sent, handled, dropped);

    assertThat(verdict.isSafe()).isEqualTo(isSafe);
    assertThat(verdict.toJson().toString()).contains("\"lost\":" + lost);
  }

  @Test
  void missed_goals_fail_the_drill_but_are_safe() {
    verdict.goodput(2, 0.5);
    verdict.goodput(10, 0.95);
    verdict.ratio("keysTime", 31, 10, 3);
    verdict.bystander(List.of(6_000.0), List.of());

    assertThat(verdict.complaints()).hasSize(3);
    assertThat(verdict.toJson().toString())
        .contains("\"ok\":false,\"safe\":true", "\"goodput\":0.500");
  }

  @Test
  void a_failed_call_of_the_bystander_is_not_safe() {
    verdict.bystander(List.of(1.0), List.of(new CallFailure.NotSent("full")));

    assertThat(verdict.isSafe()).isFalse();
  }
}
