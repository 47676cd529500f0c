package io.roster.junit;

import static io.roster.junit.Difference.FULL_RESTART;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests leave out a mode only for a difference that the manual states. */
class ModesTest {

  @Test
  void the_differences_that_tests_name_are_the_rows_of_the_manual() throws IOException {
    List<String> rows =
        Files.readAllLines(Path.of("../../docs/registry/modes.md")).stream()
            .filter(line -> line.startsWith("|"))
            .skip(2)
            .map(line -> line.split("\\|", -1)[1].strip())
            .toList();

    assertThat(Difference.values()).extracting(it -> it.title).containsExactlyElementsOf(rows);
  }

  @Test
  void each_case_runs_in_each_mode_that_no_difference_leaves_out() throws NoSuchMethodException {
    assertThat(runsOf("everywhere")).containsExactly("DEFAULT", "VOTERS", "TURNED_ON");
    assertThat(runsOf("withoutVoters")).containsExactly("DEFAULT");
    assertThat(runsOf("withVoters"))
        .containsExactly("VOTERS [x, 1]", "VOTERS [y, 2]", "TURNED_ON [x, 1]", "TURNED_ON [y, 2]");
  }

  private static Stream<String> runsOf(String sample) throws NoSuchMethodException {
    ModeTest test = requireNonNull(Samples.class.getMethod(sample).getAnnotation(ModeTest.class));
    return ModeRuns.runsOf(test).map(run -> run.getDisplayName(0));
  }

  interface Samples {
    @ModeTest
    void everywhere();

    @ModeTest(onlyWithoutVoters = FULL_RESTART)
    void withoutVoters();

    @ModeTest(
        onlyWithVoters = FULL_RESTART,
        cases = {"x, 1", "y,2"})
    void withVoters();
  }
}
