package io.roster.junit.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.concurrent.atomic.AtomicBoolean;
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
    cluster.advance(Duration.ofSeconds(2)); // a child that stands by tries once a second

    ServerRef<Where> locator = cluster.node().names().ref("locator");
    String after = locator.call(Where::new);
    assertNotEquals(before, after);
    assertEquals(after, cluster.nodeOf("locator"));
  }

  @Test
  void a_timer_fires_only_when_the_test_moves_the_clock(TestCluster cluster) {
    var hasFired = new AtomicBoolean();
    RosterNode node = cluster.node("a");
    node.system()
        .spawn(
            self -> {
              self.sendAfter(Duration.ofMinutes(1), self.pid(), "tick");
              self.receive(String.class);
              hasFired.set(true);
            });

    cluster.advance(Duration.ofSeconds(59));
    assertFalse(hasFired.get());

    cluster.advance(Duration.ofSeconds(1));
    assertTrue(hasFired.get());
  }
}
// @end
