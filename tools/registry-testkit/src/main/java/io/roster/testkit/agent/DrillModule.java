package io.roster.testkit.agent;

import io.roster.core.identity.NodeName;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.node.admin.internal.health.LiveView;
import io.roster.node.log.internal.LogHealth;
import io.roster.testkit.internal.UsedHeap;
import io.roster.worker.ModuleContext;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * Installs the drill agents and an {@link AgentEchoServer} if the system property {@value
 * #PROPERTY} is {@code on}.
 */
public final class DrillModule implements NodeModule {

  public static final String PROPERTY = "roster.drill.agent";

  /** The JVM option that sets the property. */
  public static final String ENABLE = "-D" + PROPERTY + "=on";

  @Override
  public String name() {
    return "drill";
  }

  @Override
  public void install(ModuleContext context) {
    if (isEnabled()) {
      context
          .message(AgentEchoServer.ALIAS, AgentEchoServer.Ask.class)
          .message("drill.news", TrafficAgent.Publication.class);
    }
  }

  private static boolean isEnabled() {
    return "on".equals(System.getProperty(PROPERTY));
  }

  @Override
  public void start(RosterNode node) {
    if (!isEnabled()) {
      return;
    }
    AgentEchoServer.start(node);
    var agent = new DrillAgent(node.system(), node.names(), node.membership());
    var traffic = new TrafficAgent(node);
    AgentInput.listen(
        "drill@" + node.id().name(),
        line -> {
          switch (line.verb()) {
            case "traffic" -> traffic.on(line);
            case "heap" -> AgentLine.print("reply", line.word(0), UsedHeap.afterGc());
            case "hazelcast" ->
                System.out.println(
                    AgentLine.of("reply", line.word(0)).plus(hazelcastMembers(node)));
            default -> agent.on(line);
          }
        });
  }

  /**
   * The master comes first. Empty while copies are missing. Where Hazelcast is not needed, the
   * members that are in service take its place, and the voters' leader that of the master.
   */
  private static Stream<NodeName> hazelcastMembers(RosterNode node) {
    var view = (LiveView) node.view();
    if (view.parts().arbiter().isNeeded()) {
      return node.hasAllCopies() ? view.hazelcastMembers().stream() : Stream.of();
    }
    String leader = view.parts().log().map(LogHealth::leader).orElse("");
    return view.members().members().stream()
        .filter(it -> it.isUp() && it.linked() && !leader.isEmpty())
        .sorted(Comparator.comparing(it -> !it.name().equals(leader)))
        .map(it -> new NodeName(it.name()))
        .filter(it -> !view.parts().sickNodes().isAside(it));
  }
}
