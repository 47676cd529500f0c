package io.roster.testkit.journal;

import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.journal.Entries.Range;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A read that got a reply. Times are as in {@link WriteResult}.
 *
 * @param shown the numbers in the reply, by writer
 */
public record ReadResult(
    String reader, String journal, long beganNanos, long endedNanos, Map<String, Entries> shown) {

  public static final String VERB = "shown";

  private static final int FIRST_RANGE = 4;

  public ReadResult {
    shown = Map.copyOf(shown);
  }

  /** Each range takes three words: the writer, the first number and the last. */
  AgentLine toLine() {
    var words = new ArrayList<Object>(List.of(reader, journal, beganNanos, endedNanos));
    shown.forEach(
        (writer, entries) -> {
          for (var range : entries.ranges()) {
            words.addAll(List.of(writer, range.first(), range.last()));
          }
        });
    return AgentLine.of(VERB, words.toArray());
  }

  public static ReadResult parse(AgentLine line) {
    var shown = new HashMap<String, Entries>();
    for (int i = FIRST_RANGE; i < line.words().size(); i += 3) {
      var range = new Range(line.longNumber(i + 1), line.longNumber(i + 2));
      shown.merge(line.word(i), Entries.of(range), Entries::merge);
    }
    return new ReadResult(
        line.word(0), line.word(1), line.longNumber(2), line.longNumber(3), shown);
  }
}
