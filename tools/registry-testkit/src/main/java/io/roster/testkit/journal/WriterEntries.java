package io.roster.testkit.journal;

import com.google.gson.Gson;
import io.roster.testkit.agent.AgentLine;
import java.util.Map;

/** The entries of one writer in one journal. */
public record WriterEntries(String journal, String writer, Entries entries) {

  public static final String VERB = "held";

  /** The verb for the attempts that a journal has handled. */
  public static final String HANDLED = "handled";

  /** The verb for the attempts that failed as certainly not run. */
  public static final String REFUSED = "refused";

  private static final Gson JSON = new Gson();

  static void printAll(String verb, String journal, Map<String, Entries> byWriter) {
    byWriter.forEach(
        (writer, its) -> System.out.println(new WriterEntries(journal, writer, its).toLine(verb)));
  }

  AgentLine toLine(String verb) {
    return AgentLine.of(verb, JSON.toJson(this));
  }

  public static WriterEntries parse(AgentLine line) {
    return JSON.fromJson(line.word(0), WriterEntries.class);
  }
}
