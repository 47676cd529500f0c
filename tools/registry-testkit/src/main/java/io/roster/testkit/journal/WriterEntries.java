package io.roster.testkit.journal;

import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.journal.Entries.Range;
import java.util.ArrayList;
import java.util.Map;
import java.util.stream.Stream;

/** The entries of one writer in one journal. */
public record WriterEntries(String journal, String writer, Entries entries) {

  public static final String VERB = "held";

  /** The verb for the attempts that a journal has handled. */
  public static final String HANDLED = "handled";

  /** The verb for the attempts that failed as certainly not run. */
  public static final String REFUSED = "refused";

  private static final int FIRST_RANGE = 4;

  static void printAll(String verb, String journal, Map<String, Entries> byWriter) {
    byWriter.forEach(
        (writer, its) -> System.out.println(new WriterEntries(journal, writer, its).toLine(verb)));
  }

  AgentLine toLine(String verb) {
    return AgentLine.of(verb, journal, writer, entries.duplicated(), entries.outOfOrder())
        .plus(entries.ranges().stream().flatMap(range -> Stream.of(range.first(), range.last())));
  }

  public static WriterEntries parse(AgentLine line) {
    var ranges = new ArrayList<Range>();
    for (int i = FIRST_RANGE; i < line.words().size(); i += 2) {
      ranges.add(new Range(line.longNumber(i), line.longNumber(i + 1)));
    }
    return new WriterEntries(
        line.word(0), line.word(1), new Entries(ranges, line.longNumber(2), line.longNumber(3)));
  }
}
