package io.roster.junit.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.roster.core.process.PlainProcess;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.Supervisor;
import io.roster.junit.RosterCluster;
import io.roster.junit.TestCluster;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.worker.ModuleContext;
import java.time.Duration;
import org.junit.jupiter.api.Test;

// @start region=test
@RosterCluster(nodes = 3, modules = FailoverTest.Locator.class)
class FailoverTest {

  record Where(ReplyTo<String> reply) {}

  /** The code under test: one process in the cluster, which replies with the name of its node. */
  static class Locator implements NodeModule {
    @Override
    public void install(ModuleContext context) {
      context.message("where", Where.class);
    }

    @Override
    public void start(RosterNode node) {
      ChildSpec child = ChildSpec.worker("locator", () -> PlainProcess.of(Locator::serve));
      node.system()
          .start(Supervisor.oneForOne(child.named(node.names().via("locator")).standingBy()));
    }

    static void serve(ProcessContext self) {
      while (true) {
        self.receive(Where.class).reply().reply(self.pid().nodeName().value());
      }
    }
  }

  @Test
  void another_node_takes_the_name_after_a_crash(TestCluster cluster) {
    String before = cluster.nodeOf("locator");

    cluster.kill(before);
    cluster.advance(Duration.ofSeconds(2)); // a child that stands by may have to try again

    ServerRef<Where> locator = cluster.node().names().ref("locator");
    String after = locator.call(Where::new);
    assertNotEquals(before, after);
    assertEquals(after, cluster.nodeOf("locator"));
  }
}
// @end
