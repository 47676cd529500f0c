package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.node.cli.Main;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.worker.WorkerType;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WorkerCommandsIT {
  @Test
  void commands_list_call_and_kill_a_worker() throws Exception {
    try (var node =
        RosterNode.builder(NodeOptions.loopback("a").withStore("memory"))
            .module(new CounterModule())
            .start()) {
      assertThat(node.awaitReady(Duration.ofSeconds(30))).isTrue();
      var pid =
          node.fleet()
              .start(new ProcessName("w"), CounterModule.WORKER, new CounterModule.Count(7))
              .orElseThrow();

      assertThat(run(node, "types").lines()).containsExactly("counter.Add", "counter.Get");
      assertThat(run(node, "call w counter.Add {\"amount\":2} --timeout=30000")).isEqualTo("9");
      assertThat(run(node, "call w counter.Get --json")).isEqualTo("{\"reply\":9}");
      assertThat(run(node, "send w counter.Get")).contains("use call");
      assertThat(run(node, "workers")).contains("runs on").containsPattern("w +counter +a +a");
      assertThat(run(node, "whereis w")).startsWith(pid + " on a");
      assertThat(run(node, "page"))
          .isEqualTo(
              "http://"
                  + HostPort.of(node.adminAddress())
                  + "/#token="
                  + AdminRequests.token(node));
      assertThat(run(node, "kill w")).isEqualTo("killed " + pid);
    }
  }

  @Test
  void commands_start_and_stop_a_worker_and_reverse_a_drain() throws Exception {
    try (var node =
        RosterNode.builder(NodeOptions.loopback("a").withStore("memory"))
            .module(new CounterModule())
            .start()) {
      assertThat(node.awaitReady(Duration.ofSeconds(30))).isTrue();

      assertThat(run(node, "workers start w/1 counter {\"value\":7}"))
          .isEqualTo("started w/1 on a");
      assertThat(run(node, "workers start w/1 counter {\"value\":8}"))
          .isEqualTo("roster: worker w/1 already exists, with type counter\nexit 1");
      assertThat(run(node, "workers start v clock"))
          .isEqualTo("roster: expected one of the worker types [counter], got: clock\nexit 1");
      assertThat(run(node, "workers start v counter")).contains("component value", "exit 1");

      assertThat(run(node, "undrain")).isEqualTo("the node was not drained");
      assertThat(run(node, "drain")).isEqualTo("0 workers moved, 1 ended");
      assertThat(run(node, "undrain --json")).isEqualTo("{\"wasDrained\":true}");
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> run(node, "call w/1 counter.Get"), "7"::equals);
      assertThat(run(node, "members")).doesNotContain("leaving").contains("1 node is up");
      assertThat(run(node, "members --json")).contains("\"verdict\":{\"level\":");

      assertThat(run(node, "workers stop w/1 --json")).isEqualTo("{\"stopped\":\"w/1\"}");
      assertThat(run(node, "workers stop w/1")).isEqualTo("roster: no such worker: w/1\nexit 1");
      assertThat(run(node, "workers start w/1 counter {\"value\":9} --json"))
          .contains("\"node\":\"a\"");
      assertThat(run(node, "call w/1 counter.Get")).isEqualTo("9");
    }
  }

  @Test
  void commands_start_a_worker_with_an_id_and_delete_its_state() throws Exception {
    var type =
        WorkerType.perId("counter", CounterModule.Counter.class, _ -> new CounterModule.Counter(0));
    try (var node = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), type)) {
      assertThat(node.awaitReady(Duration.ofSeconds(30))).isTrue();

      assertThat(run(node, "workers start ada counter"))
          .isEqualTo("roster: expected a name such as counter/ID, got: ada\nexit 1");
      assertThat(run(node, "workers start counter/ada counter")).endsWith("counter/ada on a");
      assertThat(run(node, "workers start counter/ada counter")).endsWith("running\nexit 1");
      assertThat(run(node, "call counter/ada counter.Add {\"amount\":2}")).isEqualTo("2");
      assertThat(run(node, "workers stop counter/ada")).startsWith("stopped counter/ada");
      assertThat(run(node, "call counter/ada counter.Get --timeout=30000")).isEqualTo("0");
    }
  }

  /** Returns the output, followed by the exit code unless it is zero. */
  private static String run(RosterNode node, String command) {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    int code =
        Main.run(out, out, (command + " --admin=" + HostPort.of(node.adminAddress())).split(" "));
    return text.toString().strip() + (code == 0 ? "" : "\nexit " + code);
  }
}
