package io.roster.testkit.drill.intruder;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.testkit.drill.intruder.Attack.NotRefusedException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForeignMemberTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Error: Could not find or load main class",
        "Could not connect. Members {size:1, ver:1}",
        "Unknown protocol: R. Members {size:1, ver:1} Members {size:4, ver:2}"
      })
  void a_member_that_joined_or_never_reached_the_node_was_not_refused(String log) {
    assertThatThrownBy(() -> ForeignMember.refusalIn(log)).isInstanceOf(NotRefusedException.class);
  }
}
