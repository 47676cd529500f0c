package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.node.cli.Main;
import io.roster.node.config.HostPort;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WorkerCommandsIT {
  @Test
  void commands_list_call_and_kill_a_worker() throws Exception {
    try (var node = RosterNode.loopback("a").module(new CounterModule()).start()) {
      assertThat(node.awaitReady(Duration.ofSeconds(30))).isTrue();
      var pid =
          node.fleet()
              .start(new ProcessName("w"), CounterModule.WORKER, new CounterModule.Count(7))
              .orElseThrow();

      assertThat(run(node, "types").lines()).containsExactly("counter.Add", "counter.Get");
      assertThat(run(node, "call w counter.Add {amount:2} --timeout=30000")).isEqualTo("9");
      assertThat(run(node, "call w counter.Get --json")).isEqualTo("{\"reply\":9}");
      assertThat(run(node, "send w counter.Get")).contains("use call");
      assertThat(run(node, "workers")).contains("runs on").containsPattern("w +counter +a +a");
      assertThat(run(node, "whereis w")).startsWith(pid + " on a");
      assertThat(run(node, "page")).isEqualTo("http://" + HostPort.of(node.adminAddress()) + "/");
      assertThat(run(node, "kill w")).isEqualTo("killed " + pid);
    }
  }

  private static String run(RosterNode node, String command) {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    Main.run(out, out, (command + " --admin=" + HostPort.of(node.adminAddress())).split(" "));
    return text.toString().strip();
  }
}
