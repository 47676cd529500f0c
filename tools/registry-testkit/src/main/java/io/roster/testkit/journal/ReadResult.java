package io.roster.testkit.journal;

import com.google.gson.Gson;
import io.roster.testkit.agent.AgentLine;
import java.util.Map;

/**
 * A read that got a reply. Times are as in {@link WriteResult}.
 *
 * @param shown the numbers in the reply, by writer
 */
public record ReadResult(
    String reader, String journal, long beganNanos, long endedNanos, Map<String, Entries> shown) {

  public static final String VERB = "shown";

  private static final Gson JSON = new Gson();

  public ReadResult {
    shown = Map.copyOf(shown);
  }

  AgentLine toLine() {
    return AgentLine.of(VERB, JSON.toJson(this));
  }

  public static ReadResult parse(AgentLine line) {
    return JSON.fromJson(line.word(0), ReadResult.class);
  }
}
