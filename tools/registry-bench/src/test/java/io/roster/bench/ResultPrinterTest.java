package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ResultPrinterTest {

  private static final Workload CALL = Workload.rate("call 1→1", _ -> 0);

  @Test
  void a_ratio_is_printed_as_the_goal() {
    var row = row(CALL.versus(StubPeer.ABSENT, "call", 1.5), 300.0, 100.0);

    assertThat(ResultPrinter.json(new Suite.Result("local", List.of(row), List.of())))
        .isEqualTo(
            "{\"suite\":\"local\",\"rows\":[{\"work\":\"call 1→1\",\"unit\":\"1/s\",\"ours\":300.0,"
                + "\"peer\":\"peer\",\"theirs\":100.0,\"ratio\":3.0,\"goal\":1.5,\"met\":true}]}");
  }

  @Test
  void the_values_of_a_missing_peer_are_null() {
    var row = row(CALL.versus(StubPeer.ABSENT, "call", 1.5), 300.0, null);

    assertThat(ResultPrinter.json(new Suite.Result("local", List.of(row), List.of())))
        .endsWith("\"peer\":\"peer\",\"theirs\":null,\"ratio\":null,\"goal\":1.5,\"met\":null}]}");
  }

  @Test
  void a_bound_replaces_the_goal_key() {
    var atMost = row(CALL.withGoal(new Threshold.AtMost(400)), 300.0, null);
    var atLeast = row(CALL.withGoal(new Threshold.AtLeast(400)), 300.0, null);

    assertThat(ResultPrinter.json(new Suite.Result("local", List.of(atMost, atLeast), List.of())))
        .contains("\"peer\":null,\"theirs\":null,\"ratio\":null,\"atMost\":400.0,\"met\":true}")
        .contains("\"atLeast\":400.0,\"met\":false}")
        .doesNotContain("goal");
  }

  private static ResultRow row(Workload work, @Nullable Double ours, @Nullable Double theirs) {
    return ResultRow.of(work, work.comparisons().getFirst(), ours, theirs);
  }
}
