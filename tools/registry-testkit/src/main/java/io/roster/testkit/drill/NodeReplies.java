package io.roster.testkit.drill;

import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.cluster.JvmNode;
import io.roster.testkit.cluster.NodeHandle;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Matches the replies of agents to pending requests. Thread-safe. */
public final class NodeReplies {

  private final AtomicInteger requests = new AtomicInteger();
  private final Map<Integer, CompletableFuture<AgentLine>> waiting = new ConcurrentHashMap<>();

  /** A request that was sent. */
  public record Question(CompletableFuture<AgentLine> answer) {

    /** Throws {@link IllegalStateException} on timeout. */
    public AgentLine await(Duration within, String who) throws InterruptedException {
      try {
        return answer.orTimeout(within.toMillis(), TimeUnit.MILLISECONDS).get();
      } catch (ExecutionException e) {
        throw new IllegalStateException(
            "%s: no reply within %d s".formatted(who, within.toSeconds()), e.getCause());
      }
    }
  }

  /** Sends a command whose first word is a new request id. */
  public Question ask(NodeHandle agent, String verb, Object... words) {
    int id = requests.incrementAndGet();
    var answer = new CompletableFuture<AgentLine>();
    waiting.put(id, answer);
    var _ = answer.whenComplete((_, _) -> waiting.remove(id));
    agent.writeLine(AgentLine.of(verb, id).plus(Stream.of(words)).toString());
    return new Question(answer);
  }

  /** Accepts a line of output, and ignores it unless its verb is {@code reply}. */
  public void onOutput(String line) {
    AgentLine.parse(line).filter(it -> it.verb().equals("reply")).ifPresent(this::on);
  }

  /** Accepts a reply. Its first word is the id of the request. */
  public void on(AgentLine answer) {
    var question = waiting.get(answer.number(0));
    if (question != null) {
      question.complete(answer);
    }
  }

  /** Waits until all nodes are in one Hazelcast cluster, and returns them with the oldest first. */
  public List<String> awaitHazelcast(Collection<JvmNode> nodes, Duration timeout)
      throws InterruptedException {
    var views = new HashSet<List<String>>();
    Poll.Check<RuntimeException> isWhole =
        () -> {
          views.clear();
          for (JvmNode node : nodes) {
            node.requireAlive();
            var words = ask(node, "hazelcast").await(timeout, node.name()).words();
            views.add(words.subList(1, words.size()));
          }
          return views.size() == 1 && views.iterator().next().size() == nodes.size();
        };
    if (!Poll.everyMillis(250).until(timeout, isWhole)) {
      throw new IllegalStateException(
          "expected one Hazelcast cluster with all copies within %d s, got: %s"
              .formatted(timeout.toSeconds(), views));
    }
    return views.iterator().next();
  }
}
