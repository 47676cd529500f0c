package io.roster.testkit.contest;

import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.testkit.agent.AgentInput;
import io.roster.testkit.agent.AgentLine;
import io.roster.worker.ModuleContext;
import io.roster.worker.WorkerType;

/**
 * Installs the workload if a system property gives the node's number. Executes {@code start NODES
 * NAMES}, {@code take-over} and {@code flush N}.
 */
public final class ContestModule implements NodeModule {

  static final String WORKER_TYPE = "drill.ticking";

  private static final String PROPERTY = "roster.drill.contestant";

  private final int number = Integer.getInteger(PROPERTY, 0);
  private final OwnerLog log = new OwnerLog(number);

  /** The JVM option for the node with this number, from 1. */
  public static String enable(int number) {
    return "-D" + PROPERTY + "=" + number;
  }

  @Override
  public String name() {
    return "contest";
  }

  @Override
  public void install(ModuleContext context) {
    if (number > 0) {
      context.worker(
          WorkerType.of(
              WORKER_TYPE,
              TickingWorker.class,
              String.class,
              (_, name) ->
                  new TickingWorker(self -> log.watch(self, new Prize(Prize.Kind.WORKER, name)))));
    }
  }

  @Override
  public void start(RosterNode node) {
    if (number > 0) {
      var contestant = new Contestant(node, number, log);
      AgentInput.listen("contest@" + node.id().name(), line -> on(line, contestant));
    }
  }

  private void on(AgentLine line, Contestant contestant) {
    switch (line.verb()) {
      case "start" -> {
        Thread.ofPlatform().daemon().name("owner-log").start(log::run);
        contestant.start(line.number(0), line.number(1));
      }
      case "take-over" -> contestant.takeOver();
      case "flush" -> {
        log.flush();
        AgentLine.print("flushed", line.number(0));
      }
      default ->
          throw new IllegalArgumentException("expected start, take-over or flush, got: " + line);
    }
  }
}
