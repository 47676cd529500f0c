package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResultLinesTest {

  @Test
  void results_are_parsed_and_other_lines_ignored() throws Exception {
    String output =
        "a warning\nfigure\tcall_1_1\t360000.125\nfigures follow\nfigure\tspawn\t1.0 2.0e7\n";

    assertThat(ResultLines.parse(output))
        .containsEntry("call_1_1", Rounds.of(360000.125))
        .containsEntry("spawn", Rounds.of(1, 2e7))
        .hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "figure\tspawn",
        "figure\tspawn\t",
        "figure\tspawn\tfast",
        "figure\tspawn\tNaN",
        "figure\tspawn\tInfinity",
        "figure\tspawn\t-1.0",
        "figure\tspawn\t1.0\t2.0",
        "figure\tspawn\t1.0\nfigure\tspawn\t2.0"
      })
  void a_malformed_figure_is_refused_with_its_line(String output) {
    assertThatThrownBy(() -> ResultLines.parse(output))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith("expected the word figure, a new key and a number, got: figure\t");
  }
}
