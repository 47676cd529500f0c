package io.roster.testkit.journal;

import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.journal.Entries.Range;
import java.util.ArrayList;

/** The entries of one writer in one journal. */
public record WriterEntries(String journal, String writer, Entries entries) {

  public static final String VERB = "held";

  /** The verb for the attempts that a journal has handled. */
  public static final String HANDLED = "handled";

  /** The verb for the attempts that failed as certainly not run. */
  public static final String REFUSED = "refused";

  private static final int FIRST_RANGE = 4;

  AgentLine toLine() {
    return toLine(VERB);
  }

  AgentLine toLine(String verb) {
    var words = new ArrayList<>();
    words.add(journal);
    words.add(writer);
    words.add(entries.duplicated());
    words.add(entries.outOfOrder());
    for (var range : entries.ranges()) {
      words.add(range.first());
      words.add(range.last());
    }
    return AgentLine.of(verb, words.toArray());
  }

  public static WriterEntries parse(AgentLine line) {
    var ranges = new ArrayList<Range>();
    for (int i = FIRST_RANGE; i < line.words().size(); i += 2) {
      ranges.add(new Range(Long.parseLong(line.word(i)), Long.parseLong(line.word(i + 1))));
    }
    return new WriterEntries(
        line.word(0),
        line.word(1),
        new Entries(ranges, Long.parseLong(line.word(2)), Long.parseLong(line.word(3))));
  }
}
