package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node on its defaults, and the programs of its own user and of one with another home. */
@Timeout(300)
@Tag("slow")
class StrangersIT {

  private static final String PUBLIC = "roster-development-only";
  private static final Map<String, String> OLD_DEFAULTS =
      Map.of("ROSTER_CLUSTER_SECRET", PUBLIC, "ROSTER_CLUSTER_CLIENT_SECRET", PUBLIC);

  @TempDir private Path folder;

  @Test
  void only_the_nodes_user_gets_in_and_others_learn_the_remedy() throws Exception {
    try (var node = start("ada", Map.of(), "node --name=a --port=0 --json")) {
      String join =
          "node --name=x --port=0 --json --seeds=" + node.ready().get("gossip").getAsString();
      String watch = "watch --connect=" + node.ready().get("link").getAsString();
      String names = "names --admin=" + node.ready().get("admin").getAsString();

      assertRefused(Map.of(), names, "run the command as the node's user");
      for (var variables : List.of(Map.<String, String>of(), OLD_DEFAULTS)) {
        assertRefused(variables, join, "run as their user");
        assertRefused(variables, watch, "run as their user");
      }

      try (var own = start("ada", Map.of(), join);
          var command = start("ada", Map.of(), names.replace("names", "members"))) {
        assertThat(own.ready().get("node").getAsString()).isEqualTo("x");
        assertThat(command.exitCode()).as(command.err()).isZero();
      }
    }
  }

  private void assertRefused(Map<String, String> variables, String command, String remedy)
      throws IOException, InterruptedException {
    try (var stranger = start("eve", variables, command)) {
      assertThat(stranger.exitCode()).as(command).isOne();
      assertThat(stranger.err()).contains(remedy);
    }
  }

  private NodeJvm start(String user, Map<String, String> variables, String command)
      throws IOException {
    Path home = Files.createDirectories(folder.resolve(user));
    var environment = new HashMap<>(variables);
    environment.put("JDK_JAVA_OPTIONS", "-Duser.home=" + home + " -Djava.io.tmpdir=" + home);
    return NodeJvm.start(folder, environment, Main.class, command.split(" "));
  }
}
