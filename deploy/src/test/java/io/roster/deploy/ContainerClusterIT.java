package io.roster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.time.Ticker;
import io.roster.deploy.echo.EchoMessage.Heard;
import io.roster.deploy.echo.EchoMessage.Say;
import io.roster.deploy.echo.EchoModule;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.net.codec.MessageTypes;
import io.roster.testkit.drill.Split;
import io.roster.testkit.drill.partition.AgentDrillCluster;
import io.roster.testkit.drill.partition.History;
import io.roster.testkit.drill.partition.PartitionDrill;
import io.roster.testkit.drill.partition.PartitionOptions;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the shipped image with a user module in three containers, calls them from a client, and
 * disconnects and reconnects one.
 */
@Requires(Requirement.DOCKER)
@Tag("slow")
class ContainerClusterIT {

  private static final int NODES = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration START_WITHIN = Duration.ofMinutes(3);
  private static final MessageTypes TYPES =
      MessageTypes.builder()
          .register("echo.say", Say.class)
          .register("echo.heard", Heard.class)
          .build();

  @TempDir private Path folder;

  @Test
  @Timeout(600)
  void containers_are_called_by_name_and_agree_on_every_name_after_one_was_off_the_network()
      throws Exception {
    var history = new History(Ticker.SYSTEM);
    var hosts = new ContainerHosts(NODES, ModuleJar.write(EchoModule.class, folder), folder);
    try (var cluster = AgentDrillCluster.start(hosts, NODES, history)) {
      cluster.awaitWhole(START_WITHIN);
      try (var client = hosts.client(TYPES, 1)) {
        everyNodeAnswersByName(client);

        var options =
            new PartitionOptions(
                Split.parse("2,1", NODES), 40, Duration.ofSeconds(10), Duration.ZERO);
        var verdict =
            new PartitionDrill(options, cluster, history, ContainerClusterIT::say).run(null);

        assertThat(verdict.complaints()).isEmpty();
        everyNodeAnswersByName(client);
      }
    }
  }

  /** The client is connected to node 1, so the other calls cross a link. */
  private static void everyNodeAnswersByName(RosterClient client) {
    for (int number = 1; number <= NODES; number++) {
      var name = "echo-n" + number;
      Awaitility.await(name)
          .atMost(TIMEOUT)
          .until(() -> client.whereis(name, TIMEOUT).orElseThrow().isPresent());

      var heard =
          client
              .<Heard>call(ClientTarget.global(name), replyTo -> new Say("hello", replyTo), TIMEOUT)
              .orElseThrow();

      assertThat(heard.node()).isEqualTo("n" + number);
      assertThat(heard.text()).isEqualTo("hello");
    }
  }

  private static void say(String line) {
    System.err.println("  " + line);
  }
}
