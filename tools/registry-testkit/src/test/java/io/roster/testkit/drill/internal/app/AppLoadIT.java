package io.roster.testkit.drill.internal.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.testkit.drill.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppLoadIT {
  private static final Duration GRACE = Duration.ofSeconds(10);
  private static final String LOOP = "echo up; while :; do sleep 0.1; done";

  private final AppFindings findings = new AppFindings();
  private final Path log;

  AppLoadIT(@TempDir Path folder) {
    log = folder.resolve("command.log");
  }

  private AppLoad start(String script) {
    return new AppLoad(List.of("sh", "-c", script), Map.of("ROSTER_CONNECT", "here:1"), log);
  }

  private AppLoad ended(String script) throws Exception {
    AppLoad load = start(script);
    await(() -> Assertions.catchThrowable(() -> load.check(false)) != null);
    return load;
  }

  private static void await(Poll.Check<IOException> condition) throws Exception {
    assertThat(Poll.everyMillis(10).until(Duration.ofMinutes(2), condition)).isTrue();
  }

  @Test
  void a_command_may_end_only_after_the_first_fault() throws Exception {
    AppLoad load = ended("true");

    assertThatThrownBy(() -> load.check(false))
        .hasMessageContaining("ended before the first fault");
    load.check(true);
    load.stop(GRACE, findings);
    assertThat(findings.complaints()).isEmpty();
  }

  @Test
  void a_failure_has_the_exit_code_and_the_end_of_the_output() throws Exception {
    AppLoad load = ended("printf 'first%3000s'; echo $ROSTER_CONNECT >&2; exit 143");

    assertThatThrownBy(() -> load.check(true))
        .hasMessageContainingAll("failed with exit code 143", "here:1")
        .hasMessageNotContaining("first");
    load.stop(GRACE, findings);
    assertThat(findings.complaints()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"-,false", "exit 0,false", "exit 3,true"})
  void a_stopped_command_fails_only_if_it_says_so(String trap, boolean fails) throws Exception {
    AppLoad load = start("trap '" + trap + "' TERM; " + LOOP);
    await(() -> Files.size(log) > 0);

    load.stop(GRACE, findings);
    assertThat(findings.complaints()).hasSize(fails ? 1 : 0);
    assertThat(findings.warnings()).isEmpty();
  }

  @Test
  void a_load_whose_child_had_to_be_killed_is_a_warning_with_its_last_lines() throws Exception {
    AppLoad load = start("(trap '' TERM; " + LOOP + ") & wait");
    await(() -> Files.size(log) > 0);

    load.stop(Duration.ZERO, findings);
    assertThat(findings.complaints()).isEmpty();
    assertThat(findings.warnings()).singleElement().asString().contains("had to be killed", "  up");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void a_killed_child_outside_the_process_group_is_a_warning_too() throws Exception {
    AppLoad load = start("setsid sh -c \"trap '' TERM; " + LOOP + "\" & wait");
    await(() -> Files.size(log) > 0);

    load.stop(Duration.ofMillis(300), findings);
    assertThat(findings.warnings()).singleElement().asString().contains("had to be killed");
  }

  @Test
  void an_exception_in_a_shutdown_hook_is_a_warning() throws Exception {
    AppLoad load = start("trap 'echo Exception in thread hook; exit 143' TERM; " + LOOP);
    await(() -> Files.size(log) > 0);

    load.stop(GRACE, findings);
    assertThat(findings.warnings()).singleElement().asString().contains("thread hook");
  }

  @Test
  void a_check_fails_unless_it_has_exited_with_zero() throws Exception {
    ended("true").endCheck(GRACE, findings);
    ended("seq 99; /no/such/check").endCheck(GRACE, findings);
    AppLoad hanging = start(LOOP);
    hanging.endCheck(GRACE, findings);

    assertThat(findings.complaints())
        .satisfiesExactly(
            it -> assertThat(it).contains("exit code 127", "/no/such/check").hasLineCount(31),
            it -> assertThat(it).contains("had not ended after 10 s"));
    await(() -> !hanging.isRunning());
  }
}
