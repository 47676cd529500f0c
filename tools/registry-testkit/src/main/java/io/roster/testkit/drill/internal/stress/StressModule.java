package io.roster.testkit.drill.internal.stress;

import io.roster.core.identity.Pid;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.testkit.agent.AgentInput;
import io.roster.testkit.agent.AgentLine;
import io.roster.worker.ModuleContext;

/** Does the part of these drills that runs inside a node, if {@link #ENABLE} is set. */
public final class StressModule implements NodeModule {
  private static final String PROPERTY = "roster.drill.stress";
  static final String ENABLE = "-D" + PROPERTY + "=true";

  @Override
  public String name() {
    return "stress";
  }

  @Override
  public void install(ModuleContext context) {
    if (Boolean.getBoolean(PROPERTY)) {
      installTypes(context);
    }
  }

  static void installTypes(ModuleContext context) {
    context.message("drill.stress", StressServer.Message.class).worker(StressServer.WORKER);
  }

  @Override
  public void start(RosterNode node) {
    if (Boolean.getBoolean(PROPERTY)) {
      var crowd = new Crowd(node);
      AgentInput.listen("stress", line -> answer(node, crowd, line));
    }
  }

  private static void answer(RosterNode node, Crowd crowd, AgentLine line) {
    try {
      AgentLine.print("reply", line.word(0), "ok", perform(node, crowd, line));
    } catch (InterruptedException | RuntimeException e) {
      AgentLine.print("reply", line.word(0), "failed", e.toString().replaceAll("\\s", " "));
    }
  }

  private static Object perform(RosterNode node, Crowd crowd, AgentLine line)
      throws InterruptedException {
    return switch (line.verb()) {
      case "usage" -> Usage.ofThisJvm().toJson();
      case "churn" -> Churn.inNode(node, line.word(1), line.word(2));
      case "serve" -> node.names().register(line.word(1), spawn(node));
      case "link" -> LeaseBystander.link(node, line.word(1));
      case "fetch" -> crowd.fetch(line.number(1), line.number(2), line.word(3));
      case "join" -> crowd.join(line.number(1));
      case "scatter" -> crowd.scatter(line.number(1));
      case "register" -> crowd.register(line.number(1));
      case "stop" -> crowd.stop(line.number(1), line.number(2));
      case "stand-by" -> crowd.standBy(line.number(1), line.word(2));
      case "disperse" -> crowd.disperse();
      case "forget" -> crowd.forget();
      default -> throw new IllegalArgumentException("expected a command, got: " + line.verb());
    };
  }

  static Pid spawn(RosterNode node) {
    return node.system().start(new StressServer()).pid().orElseThrow();
  }
}
