package io.roster.testkit.drill.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.drill.Split;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrafficCheckerTest {

  private final TrafficChecker checker = new TrafficChecker(Split.parseCut("a-b", 3));

  @Test
  void several_connections_can_be_cut_if_a_path_remains() {
    assertThat(Split.parseCut("a-b,d-c", 4).oneWay()).hasToString("n1 → n2, n4 → n3");
    assertThatThrownBy(() -> Split.parseCut("a-b,a-c", 3))
        .hasMessageContaining("a path between all nodes");
  }

  @BeforeEach
  void a_history_that_passes() {
    report(
        1,
        "granted,x;locked,5,100,200;heard,n2,1;heard,n2,2;down,n2;heard,n2,9;state,x=p,x=p,m,m,m,0");
    report(2, "denied,x;locked,6,200,300;state,,x=p,,m,m,0");
    report(3, "state,,x=p,,m,m,0");
    assertThat(complaints()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "granted,x|granted twice",
        "granted,y|2 names were granted",
        "locked,7,250,400|one holder",
        "locked,6,400,500|growing tokens",
        "heard,n1,1;heard,n1,3|3 followed 1",
        "heard,n1,1;heard,n1,1|1 followed 1",
        "wrong,n1|wrong reply",
        "state,,x=q,,m,m,0|other owners",
        "state,,x=p,,m m,m,0|other members",
        "state,,x=p,,m,,0|other members",
        "state,,x=p,,m,m,1|lists a lock"
      })
  void each_fault_is_found(String lines, String complaint) {
    report(3, lines);

    assertThat(complaints()).singleElement().asString().contains(complaint);
  }

  @Test
  void only_successes_of_the_present_phase_count() {
    checker.beginPhase();
    report(1, "called,n3");

    assertThat(checker.notWorking(true, 1))
        .contains("n1 calls n2", "n1 locks")
        .doesNotContain("n1 calls n3");
  }

  private List<String> complaints() {
    return Stream.concat(checker.faults().stream(), checker.disagreements().stream()).toList();
  }

  private void report(int node, String lines) {
    for (String line : lines.split(";", -1)) {
      checker.on(node, new AgentLine("traffic", List.of(line.split(",", -1))));
    }
  }
}
