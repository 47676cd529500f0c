package io.roster.testkit.journal;

import io.roster.testkit.agent.AgentLine;
import java.util.OptionalLong;

/**
 * The result of one write, including its retries. Times come from {@link System#nanoTime}, which
 * all processes of a machine share.
 *
 * @param missing how many earlier numbers the journal lacked; empty if it never replied
 * @param failure why the last failed attempt failed; empty if none did
 */
public record WriteResult(
    String writer,
    String journal,
    long number,
    long beganNanos,
    long endedNanos,
    OptionalLong missing,
    String failure) {

  public static final String VERB = "written";

  /** Starts {@code failure} if every failed attempt ran into its own or its link's timeout. */
  public static final String TIMED_OUT = "timed out: ";

  AgentLine toLine() {
    return AgentLine.of(
        VERB,
        writer,
        journal,
        number,
        beganNanos,
        endedNanos,
        missing.isPresent() ? missing.getAsLong() : "",
        failure.replaceAll("\\s+", " "));
  }

  public static WriteResult parse(AgentLine line) {
    return new WriteResult(
        line.word(0),
        line.word(1),
        line.longNumber(2),
        line.longNumber(3),
        line.longNumber(4),
        line.word(5).isEmpty() ? OptionalLong.empty() : OptionalLong.of(line.longNumber(5)),
        line.word(6));
  }

  public WriteResult withBegin(long nanos) {
    return new WriteResult(writer, journal, number, nanos, endedNanos, missing, failure);
  }

  public boolean isAcknowledged() {
    return missing.isPresent();
  }

  public long nanos() {
    return endedNanos - beganNanos;
  }
}
