package io.roster.testkit.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrillCommandTest {

  @ParameterizedTest
  @CsvSource({
    "partition,falseAbsences",
    "workers,safe",
    "bank,wrongReplies",
    "overload,ratios",
    "fleet,staleTokens",
    "app,lost"
  })
  void the_help_of_a_drill_explains_its_json_keys(String drill, String key) {
    var out = new StringWriter();

    int code = Main.run(new PrintWriter(out), new PrintWriter(out), "drill", drill, "--help");

    assertThat(code).isZero();
    assertThat(out.toString().lines()).anyMatch(line -> line.startsWith(key + ": "));
  }
}
