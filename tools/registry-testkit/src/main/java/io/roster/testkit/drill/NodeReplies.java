package io.roster.testkit.drill;

import io.roster.testkit.agent.AgentLine;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/** Matches the replies of agents to pending requests. Thread-safe. */
public final class NodeReplies {

  private final AtomicInteger requests = new AtomicInteger();
  private final Map<Integer, CompletableFuture<AgentLine>> waiting = new ConcurrentHashMap<>();

  public record Question(int id, CompletableFuture<AgentLine> answer) {}

  public Question ask() {
    int id = requests.incrementAndGet();
    var answer = new CompletableFuture<AgentLine>();
    waiting.put(id, answer);
    return new Question(id, answer);
  }

  /** Accepts a reply. Its first word is the id of the request. */
  public void on(AgentLine answer) {
    var question = waiting.remove(answer.number(0));
    if (question != null) {
      question.complete(answer);
    }
  }

  /** Throws {@link IllegalStateException} on timeout. */
  public AgentLine await(Question question, Duration within, String who)
      throws InterruptedException {
    try {
      return question.answer().get(within.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      waiting.remove(question.id());
      throw new IllegalStateException(
          "%s: no reply within %d s".formatted(who, within.toSeconds()), e);
    }
  }
}
