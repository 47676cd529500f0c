package io.roster.testkit.drill.intruder;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
@Tag("slow")
class IntruderDrillIT {

  @TempDir Path folder;

  @Test
  void every_attack_is_refused_and_no_caller_notices() throws Exception {
    check(true);
  }

  @Test
  void every_attack_is_refused_without_certificates_too() throws Exception {
    check(false);
  }

  private void check(boolean encrypted) throws Exception {
    var grace =
        new IntruderDrill.Grace(Duration.ofMinutes(1), late -> System.out.println("late: " + late));

    var verdict = IntruderDrill.run(folder, encrypted, System.err::println, grace);

    assertThat(verdict.attempts()).allMatch(IntruderVerdict.Attempted::refused);
    assertThat(verdict.complaints()).isEmpty();
    assertThat(verdict.calls().failed()).isZero();
    assertThat(verdict.isPass()).as(verdict.summary()).isTrue();
  }
}
