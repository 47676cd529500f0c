package io.roster.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the whole demo on the sample input. */
@Tag("slow")
class DemoIT {

  @Test
  @Timeout(600)
  void nothing_is_lost_doubled_or_out_of_order_though_a_node_is_killed() {
    var out = new StringWriter();
    var err = new StringWriter();

    int code = Main.run(new PrintWriter(out), new PrintWriter(err), "demo", "--json");

    assertThat(err.toString())
        .contains("moved to node d", "kill -9 of node b", "run on the other nodes")
        .doesNotContain("logs:", "failed");
    assertThat(out.toString().strip())
        .startsWith(
            "{\"nodesStarted\":4,\"nodesAtEnd\":3,\"rooms\":16,\"posts\":304,"
                + "\"acknowledged\":304,\"lost\":0,\"duplicated\":0,\"outOfOrder\":0,\"moves\":")
        .endsWith("\"ok\":true}");
    assertThat(code).isZero();
  }
}
