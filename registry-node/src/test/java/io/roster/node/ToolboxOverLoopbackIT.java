package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.net.nodes.NodeEvent;
import io.roster.net.nodes.PingResult;
import io.roster.net.rpc.RpcResult;
import io.roster.node.cli.Main;
import io.roster.node.config.NodeOptions;
import io.roster.node.groups.GroupEvent;
import io.roster.node.groups.GroupResult;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ToolboxOverLoopbackIT extends ToolboxContract {

  /** Without voters, it starts the node without a seed and connects it afterwards. */
  @Override
  String startOther(Path folder) throws Exception {
    var other = mode() == NodeMode.DEFAULT ? Puppet.node("there") : join("there");
    opened.add(other);
    assertThat(here.nodes().connect(other.gossipAddress(), TIMEOUT))
        .isInstanceOf(PingResult.Pong.class);
    return "there";
  }

  @Test
  void a_lost_link_fails_calls_and_removes_members_until_the_next_one() throws Exception {
    inProcess(
        self -> {
          Pid puppet = puppet(self);
          var members = List.of(puppet);
          assertThat(here.groups().join("far", puppet)).isEqualTo(GroupResult.NOT_LOCAL);
          here.groups().monitor("far", self.pid());
          order(puppet, "join", "far");
          next(self);
          assertThat(here.groups().localMembers("far")).isEmpty();
          assertThat(here.nodes().monitor(self.pid())).containsExactly(puppet.node());

          assertThat(run("disconnect")).isEqualTo(new RpcResult.NodeDown<>(there));

          assertThat(List.of(next(self), next(self), next(self)))
              .containsExactly(
                  new NodeEvent.Down(puppet.node()),
                  new GroupEvent.Left("default", "far", members),
                  new NodeEvent.Up(puppet.node()));
          assertThat(run("again")).isInstanceOf(RpcResult.Returned.class);
          assertThat(next(self)).isEqualTo(new GroupEvent.Joined("default", "far", members));
        });
  }

  @Test
  void commands_show_and_use_every_tool() throws Exception {
    inProcess(
        self -> {
          here.groups().join("cli", self.pid());
          here.topics().subscribe("cli", self.pid());
          long token = here.locks().tryLock("cli").orElseThrow().token();

          assertThat(roster(0, "nodes")).containsPattern("there +\\d+ +direct");
          assertThat(roster(0, "nodes", "ping", "there")).startsWith("there replied in");
          assertThat(roster(1, "nodes", "disconnect", "nowhere")).contains("no link to nowhere");
          assertThat(roster(0, "rpc")).containsPattern("run +String +String");
          assertThat(roster(0, "rpc", "types")).containsPattern("puppet +[A-Z]");
          assertThat(roster(0, "rpc", "call", "there", "run", "\"hi\""))
              .contains("\"hi on there\"");
          assertThat(roster(1, "rpc", "call", "there", "run", "\"throw\"")).contains("disk full");
          assertThat(roster(0, "groups")).containsPattern("default +cli +1 +1");
          assertThat(roster(0, "groups", "cli")).contains(self.pid().toString());
          assertThat(roster(0, "topics")).containsPattern("cli +1");
          assertThat(roster(0, "locks", "--json")).contains("\"token\":" + token);
          roster(0, "topics", "publish", "cli", "heard", "{\"message\":\"news\"}");
          assertThat(next(self)).isEqualTo(new Puppet.Heard("news"));
        });
  }

  @Test
  void a_node_that_leaves_goes_down_once() throws Exception {
    inProcess(
        self -> {
          here.nodes().monitor(self.pid());
          NodeId id;
          try (var third = join("third")) {
            id = third.id();
            assertThat(third.awaitReady(TIMEOUT)).isTrue();
            assertThat(next(self)).isEqualTo(new NodeEvent.Up(id));
          }

          assertThat(next(self)).isEqualTo(new NodeEvent.Down(id));
          assertThat(self.receive(Duration.ZERO)).isEmpty();
        });
  }

  private RosterNode join(String name) throws NodeStartException {
    return mode().join(here, NodeOptions.loopback(name), new Puppet.Puppets());
  }

  private String roster(int exitCode, String... words) {
    var arguments = new ArrayList<>(List.of(words));
    arguments.add("--admin=127.0.0.1:" + here.adminAddress().getPort());
    var text = new StringWriter();
    var out = new PrintWriter(text);
    assertThat(Main.run(out, out, arguments.toArray(String[]::new)))
        .as("%s", text)
        .isEqualTo(exitCode);
    return text.toString();
  }
}
