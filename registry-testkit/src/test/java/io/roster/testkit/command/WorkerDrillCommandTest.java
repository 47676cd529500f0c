package io.roster.testkit.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerDrillCommandTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "--faults flood|expected one of pause, kill, sigterm, drain-kill, join, rolling, split, link, got: flood",
        "--nodes 2 --faults kill|expected 3 nodes or more, got: 2",
        "--seconds some|expected a whole number, got: some",
      })
  void invalid_input_is_rejected_with_an_explanation(String arguments, String says) {
    var out = new StringWriter();
    var err = new StringWriter();

    int code =
        Main.run(
            new PrintWriter(out), new PrintWriter(err), ("drill workers " + arguments).split(" "));

    assertThat(code).isEqualTo(2);
    assertThat(err.toString()).contains(says);
    assertThat(out.toString()).isEmpty();
  }
}
