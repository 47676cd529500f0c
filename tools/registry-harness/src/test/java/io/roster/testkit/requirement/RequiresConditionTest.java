package io.roster.testkit.requirement;

import static io.roster.testkit.requirement.Requirement.DOCKER;
import static io.roster.testkit.requirement.Requirement.NETNS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequiresConditionTest {

  @Test
  void a_test_runs_if_its_requirements_are_met() {
    assertThat(
            RequiresCondition.skipReasons(
                List.of(NETNS), RequiresConditionTest::noDocker, Set.of(NETNS, DOCKER)))
        .isEmpty();
  }

  @Test
  void a_skipped_test_has_a_reason_and_a_remedy() {
    assertThat(
            RequiresCondition.skipReasons(
                List.of(NETNS, DOCKER), RequiresConditionTest::noDocker, Set.of(NETNS)))
        .singleElement()
        .asString()
        .startsWith("needs docker: no socket; to run it, start a Docker engine");
  }

  @Test
  void a_test_fails_if_a_mandatory_requirement_is_missing() {
    assertThatThrownBy(
            () ->
                RequiresCondition.skipReasons(
                    List.of(NETNS, DOCKER), RequiresConditionTest::noDocker, Set.of(DOCKER)))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void the_variable_lists_labels() {
    assertThat(Requirement.parse(null)).isEmpty();
    assertThat(Requirement.parse(" ")).isEmpty();
    assertThat(Requirement.parse("netns, docker")).containsExactly(NETNS, DOCKER);
  }

  @Test
  void a_misspelt_label_is_refused() {
    assertThatThrownBy(() -> Requirement.parse("netns,dokcer"))
        .hasMessage(
            "expected ROSTER_REQUIRE to list some of netns, chromium, docker, promtool, systemd, pgbouncer, postgres, prometheus, kotlin, nginx, got: dokcer");
  }

  private static Optional<String> noDocker(Requirement requirement) {
    return requirement == DOCKER ? Optional.of("no socket") : Optional.empty();
  }
}
