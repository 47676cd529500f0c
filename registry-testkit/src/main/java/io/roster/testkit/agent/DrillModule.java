package io.roster.testkit.agent;

import io.roster.node.ModuleContext;
import io.roster.node.RosterModule;
import io.roster.node.RosterNode;

/**
 * Puts a {@link DrillAgent} and an {@link Echo} on a node that a drill started. On any other node,
 * where {@value #PROPERTY} is not set to {@code on}, it does nothing.
 */
public final class DrillModule implements RosterModule {

  /** The system property by which a drill asks for an agent. */
  public static final String PROPERTY = "roster.drill.agent";

  @Override
  public String name() {
    return "drill";
  }

  @Override
  public void install(ModuleContext context) {
    if ("on".equals(System.getProperty(PROPERTY))) {
      context
          .message(Echo.ALIAS, Echo.Ask.class)
          .message("drill.news", TrafficAgent.News.class)
          .onStart(DrillModule::start);
    }
  }

  private static void start(RosterNode node) {
    Echo.start(node);
    var agent = new DrillAgent(node.system(), node.names(), node.membership(), System.out::println);
    var traffic = new TrafficAgent(node, System.out::println);
    AgentInput.listen(
        "drill@" + node.id().name(),
        line -> {
          if (line.verb().equals("traffic")) {
            traffic.on(line);
          } else {
            agent.on(line);
          }
        });
  }
}
