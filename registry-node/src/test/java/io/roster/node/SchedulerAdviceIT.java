package io.roster.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.internal.log.Loggers;
import io.roster.junit.internal.TemporaryDisk;
import io.roster.net.client.RosterClient;
import io.roster.node.cli.internal.launch.ChildJvm;
import io.roster.node.config.NodeOptions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class SchedulerAdviceIT {

  @Test
  void only_a_node_advises_the_option_for_faster_messaging() throws Exception {
    try (var node =
        RosterNode.start(TemporaryDisk.ifVoter(NodeOptions.loopback("a").withQuorum("a")))) {
      String address = "127.0.0.1:" + node.linkAddress().getPort();
      Process child =
          new ChildJvm()
              .inherit("-Xmx", "-Droster.patient")
              .builder(ClientThenNode.class.getName(), List.of(address))
              .redirectErrorStream(true)
              .start();
      try {
        assertThat(new String(child.getInputStream().readAllBytes(), UTF_8))
            .containsSubsequence("the client has closed", "for faster messaging")
            .containsOnlyOnce("for faster messaging");
      } finally {
        child.destroyForcibly().waitFor();
      }
    }
  }

  static final class ClientThenNode {
    private ClientThenNode() {}

    public static void main(String[] args) throws Exception {
      RosterClient.connect(args[0]).close();
      Loggers.of(ClientThenNode.class).info("the client has closed");
      RosterNode.start(TemporaryDisk.ifVoter(NodeOptions.loopback("b").withQuorum("b"))).close();
      Loggers.flush();
      System.exit(0);
    }
  }
}
