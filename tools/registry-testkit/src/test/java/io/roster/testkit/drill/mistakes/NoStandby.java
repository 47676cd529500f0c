package io.roster.testkit.drill.mistakes;

import io.roster.core.process.ProcessContext;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.core.supervisor.Restart;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;

/**
 * Each node starts a singleton, and accepts that another has already started it. When that one
 * fails or is cut off, no other node tries again, and the jobs stop.
 *
 * @see <a href="https://github.com/quantum-elixir/quantum-core/issues/264">the report for
 *     Quantum</a>
 * @see <a href="https://github.com/elixir-horde/horde/issues/259">the same pattern with Horde</a>
 */
public final class NoStandby {
  private static final String NAME = "cron";

  private NoStandby() {}

  private static ChildSpec cron(RosterNode node) {
    return ChildSpec.task(NAME, NoStandby::runJobs)
        .withRestart(Restart.PERMANENT)
        .named(node.names().via(NAME));
  }

  private static void runJobs(ProcessContext self) {
    while (true) {
      Work.perform("job by " + self.pid());
      self.receive(Work.STEP);
    }
  }

  public static final class Faulty implements NodeModule {
    @Override
    public void start(RosterNode node) {
      node.system().start(DynamicSupervisor.create()).startChild(cron(node));
    }
  }

  public static final class Correct implements NodeModule {
    @Override
    public void start(RosterNode node) {
      node.system().start(DynamicSupervisor.create()).startChild(cron(node).standingBy());
    }
  }
}
