package io.roster.testkit.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BankDrillCommandTest {

  @ParameterizedTest
  @ValueSource(strings = {"split", "link", "drain-kill", "kill-all"})
  void a_fault_that_the_memory_store_need_not_survive_is_refused(String fault) {
    var out = new StringWriter();
    var err = new StringWriter();

    int code =
        Main.run(new PrintWriter(out), new PrintWriter(err), "drill", "bank", "--faults", fault);

    assertThat(code).isEqualTo(2);
    assertThat(err.toString()).contains("the fault " + fault + " needs a SQL store");
    assertThat(out.toString()).isEmpty();
  }
}
