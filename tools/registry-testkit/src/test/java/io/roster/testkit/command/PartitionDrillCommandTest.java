package io.roster.testkit.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionDrillCommandTest {

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "--nodes 5 --split 3,3|expected at least two sizes that add up to 5 nodes, such as 3,2",
        "--nodes x|x",
        "--nodes 3 --cut a-d|expected two of at least three nodes, such as a-b or 1-2, got: a-d",
        "--cut a-b --split 3,2|expected --split or --cut, got: both",
        "--split a|expected the sizes of the sides, such as 3,2, got: a",
        "--names 0|expected 1 to 100000 names, got: 0",
        "--quorum 0|expected 1 to 3 voters among 3 nodes, got: 0",
        "--quorum 5 --split 2,2|expected 1 to 4 voters among 4 nodes, got: 5",
        "--quorum 999|expected at most 250 nodes, got: 999",
        "--quorum 3 --names 2001|expected 1 to 2000 names with a quorum, got: 2001",
        "--hold soon|expected a duration such as 500ms, 10s or 2m, got: soon",
        "--report /no/such/folder/a.html|expected a file in an existing folder for --report",
        "--fault flood|expected kill, pause, split, loss, flap or slow, got: flood",
        "--fault loss --no-namespaces|expected --fault loss or --no-namespaces, got: both",
        "--fault slow --nodes 2|expected at least 3 nodes if one is sick, got: 2",
        "--fault flap --quorum 2|expected at least 3 voters if one is sick, got: 2",
        "--fault flap --one-way|expected --fault flap without --split, --cut and --one-way",
        "--fault kill --flap 1s|expected --fault without --report and --flap",
        "--ipv6 --no-namespaces|expected --ipv6 or --no-namespaces, got: both",
        "--nodes 21 --no-namespaces|expected 1 to 20 hosts without network namespaces, got: 21",
        "--frobnicate|got: --frobnicate",
      })
  void invalid_input_is_rejected_with_an_explanation(String arguments, String says) {
    int code = run(("drill partition " + arguments).split(" "));

    assertThat(code).isEqualTo(2);
    assertThat(err.toString()).contains(says);
    assertThat(out.toString()).isEmpty();
  }

  @Test
  void a_drill_must_be_named() {
    assertThat(run("drill")).isEqualTo(2);
    assertThat(err.toString()).contains("expected a drill, such as workers");
  }

  private int run(String... arguments) {
    return Main.run(new PrintWriter(out), new PrintWriter(err), arguments);
  }
}
