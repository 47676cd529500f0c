package io.roster.testkit.drill.internal.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Sets;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.membership.Member;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.testkit.agent.AgentInput;
import io.roster.testkit.agent.AgentLine;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;

/**
 * Reports what a node knows, and registers nothing itself. Not thread-safe.
 *
 * <p>It answers {@code view N} with the changes since its last answer, as {@code name NAME PID NODE
 * RUNS_HERE} and {@code gone NAME}, and then with {@code view N WHY_NOT_READY MEMBER…}.
 */
public final class AppAgent implements NodeModule {
  /** The system property that is true on the nodes of the drill. */
  public static final String PROPERTY = "roster.drill.app";

  /** Taken early, because a module may replace it. */
  private final PrintStream out = System.out;

  private Map<ProcessName, AgentLine> reported = Map.of();

  @Override
  public void start(RosterNode node) {
    if (Boolean.getBoolean(PROPERTY)) {
      AgentInput.listen("drill@" + node.id().name(), request -> answer(node, request));
    }
  }

  private void answer(RosterNode node, AgentLine request) {
    var now = new HashMap<ProcessName, AgentLine>();
    node.names()
        .streamClaims()
        .forEach(claim -> now.put(claim.name(), line(node, claim.name(), claim.owner())));
    Sets.difference(reported.keySet(), now.keySet())
        .forEach(name -> print(AgentLine.of("gone", name)));
    Sets.difference(now.entrySet(), reported.entrySet()).forEach(it -> print(it.getValue()));
    reported = now;
    var readiness = node.view().readiness();
    String obstacle = readiness.ready() ? "" : readiness.failing().replaceAll("\\s+", " ");
    var up = node.membership().members().stream().filter(Member::isUp).map(it -> it.id().name());
    print(AgentLine.of("view", request.number(0), obstacle).plus(up));
  }

  private static AgentLine line(RosterNode node, ProcessName name, Pid owner) {
    boolean runsHere = owner.node().equals(node.id()) && node.system().isAlive(owner);
    return AgentLine.of("name", name, owner, owner.nodeName(), runsHere);
  }

  /** One write that begins a line, because a module may have printed half of one. */
  private void print(AgentLine line) {
    out.writeBytes(("\n" + line + "\n").getBytes(UTF_8));
  }
}
