package io.roster.testkit.drill.partition;

import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.cluster.NodeHandle;
import io.roster.testkit.drill.DrillHosts;
import io.roster.testkit.drill.NetnsHosts;
import io.roster.testkit.drill.NodeReplies;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.drill.Split;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Real nodes with an agent on each. Adds the agents' reports to the history as they arrive. */
public final class AgentDrillCluster implements DrillCluster {

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(20);

  private final DrillHosts hosts;
  private final History history;

  private final List<NodeHandle> nodes = new ArrayList<>();
  private final Map<Integer, ObservedClaim> claims = new ConcurrentHashMap<>();
  private final Set<Pair> up = ConcurrentHashMap.newKeySet();
  private final NodeReplies replies = new NodeReplies();
  private volatile BiConsumer<Integer, AgentLine> traffic = (_, _) -> {};

  private record Pair(int observer, int subject) {}

  private AgentDrillCluster(DrillHosts hosts, History history) {
    this.hosts = hosts;
    this.history = history;
  }

  /** Starts {@code size} nodes and takes ownership of {@code hosts}. */
  public static AgentDrillCluster start(DrillHosts hosts, int size, History history) {
    var cluster = new AgentDrillCluster(hosts, history);
    try {
      for (int node = 1; node <= size; node++) {
        int number = node;
        cluster.nodes.add(
            hosts.start(
                node,
                line -> AgentLine.parse(line).ifPresent(report -> cluster.on(number, report))));
      }
      return cluster;
    } catch (RuntimeException e) {
      hosts.close();
      throw e;
    }
  }

  @Override
  public void awaitWhole(Duration within) throws InterruptedException {
    for (var node : nodes) {
      node.awaitReady(within);
    }
    if (!Poll.everyMillis(20).until(within, () -> up.size() >= nodes.size() * (nodes.size() - 1))) {
      throw new IllegalStateException(
          "expected every node to see every node within %d s, got: %s"
              .formatted(within.toSeconds(), up));
    }
  }

  @Override
  public void claim(ObservedClaim claim) {
    claims.put(claim.id(), claim);
    write(claim.node(), AgentLine.of("claim", claim.id(), claim.name()));
  }

  @Override
  public void remove(ObservedClaim claim) {
    write(claim.node(), AgentLine.of("remove", claim.id()));
  }

  @Override
  public Map<Integer, Map<String, String>> replicas() throws InterruptedException {
    return askAll("replica", AgentDrillCluster::replica);
  }

  @Override
  public Set<Integer> alive() throws InterruptedException {
    var alive = new HashSet<Integer>();
    for (var words : askAll("alive", AgentLine::words).values()) {
      words.stream().skip(1).map(Integer::valueOf).forEach(alive::add);
    }
    return alive;
  }

  @Override
  public void split(Split split) {
    hosts.split(split);
  }

  @Override
  public void heal() {
    hosts.heal();
  }

  @Override
  public void close() {
    hosts.close();
  }

  private <T> Map<Integer, T> askAll(String verb, Function<AgentLine, T> read)
      throws InterruptedException {
    var questions = nodes.stream().map(node -> replies.ask(node, verb)).toList();
    var answers = new TreeMap<Integer, T>();
    for (int node = 1; node <= nodes.size(); node++) {
      var who = nodes.get(node - 1);
      who.requireAlive();
      var answer = questions.get(node - 1).await(REPLY_TIMEOUT, "node " + who.name());
      answers.put(node, read.apply(answer));
    }
    return answers;
  }

  private static Map<String, String> replica(AgentLine line) {
    var replica = new HashMap<String, String>();
    for (int i = 1; i + 1 < line.words().size(); i += 2) {
      replica.put(line.word(i), line.word(i + 1));
    }
    return replica;
  }

  void onTraffic(BiConsumer<Integer, AgentLine> listener) {
    traffic = listener;
  }

  void writeAll(AgentLine line) {
    nodes.forEach(node -> node.writeLine(line.toString()));
  }

  private void write(int node, AgentLine line) {
    nodes.get(node - 1).writeLine(line.toString());
  }

  private void on(int node, AgentLine line) {
    switch (line.verb()) {
      case "replica", "alive" -> replies.on(line);
      case "traffic" -> traffic.accept(node, line);
      case "up" -> seen(node, NetnsHosts.number(line.word(0)), true);
      case "down" -> seen(node, NetnsHosts.number(line.word(0)), false);
      case "granted" -> history.add(new Event.Granted(claimOf(line), line.word(1)));
      case "denied" -> history.add(new Event.Denied(claimOf(line), line.word(1)));
      case "removed" -> history.add(new Event.Removed(claimOf(line)));
      case "lost" -> history.add(new Event.Lost(claimOf(line), line.word(1)));
      case "ended" -> history.add(new Event.Exited(claimOf(line), line.word(1)));
      default -> {
        /*
         * Only for the log.
         */
      }
    }
  }

  private ObservedClaim claimOf(AgentLine line) {
    var claim = claims.get(line.number(0));
    if (claim == null) {
      throw new IllegalStateException("invariant: unknown claim in " + line);
    }
    return claim;
  }

  private void seen(int observer, int subject, boolean isUp) {
    if (observer == subject) {
      return;
    }
    if (isUp) {
      up.add(new Pair(observer, subject));
      history.add(new Event.SawUp(observer, subject));
    } else {
      up.remove(new Pair(observer, subject));
      history.add(new Event.SawDown(observer, subject));
    }
  }
}
