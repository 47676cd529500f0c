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
        "--faults flood|expected one of pause, kill, sigterm, drain-kill, join, rolling, split, link, kill-all, store-kill, store-failover, store-cut, fill, got: flood",
        "--nodes 2 --faults kill|expected 3 nodes or more, got: 2",
        "--seconds some|expected a whole number, got: some",
        "--write-every 3s|--write-every: expected 1ms to 2s, got: 3000ms",
        "--write-every 0s|--write-every: expected 1ms to 2s, got: 0ms",
        "--faults kill-all|the fault kill-all needs a SQL store",
        "--faults store-cut --store jdbc:sqlite:a.db|the fault store-cut needs PostgreSQL",
        "--faults store-kill --store jdbc:postgresql://127.0.0.1/a?password=hunter2|the fault store-kill needs --store postgres",
        "--faults split --store jdbc:postgresql:a?password=hunter2|the fault split needs a URL of the form",
        "--store postgres://ada:hunter2@127.0.0.1/a|--store: expected memory, postgres, jdbc:postgresql:",
      })
  void invalid_input_is_rejected_with_an_explanation(String arguments, String says) {
    var out = new StringWriter();
    var err = new StringWriter();

    int code =
        Main.run(
            new PrintWriter(out), new PrintWriter(err), ("drill workers " + arguments).split(" "));

    assertThat(code).isEqualTo(2);
    assertThat(err.toString()).contains(says).doesNotContain("hunter2");
    assertThat(out.toString()).isEmpty();
  }
}
