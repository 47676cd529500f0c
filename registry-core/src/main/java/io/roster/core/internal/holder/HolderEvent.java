package io.roster.core.internal.holder;

import java.util.regex.Pattern;

/**
 * One line of a {@link HolderJournal}.
 *
 * @param atMs epoch milliseconds
 * @param id of a holder, or of a place that writes; unique in its JVM
 * @param number see {@link Fact}, as for {@code name} and {@code text}
 */
public record HolderEvent(
    long atMs, Fact fact, long id, HolderKind kind, String name, long number, String text) {
  private static final Pattern SEPARATORS = Pattern.compile("[\\t\\r\\n]");

  public enum Fact {
    /** The holder has {@code name}, with the token {@code number}. {@code text} names its code. */
    OWNS,
    /** It has given {@code name} up, and may run on. */
    RELEASES,
    /** It must end within {@code number} milliseconds, for the reason {@code text}. */
    LOSES,
    /** It has not. {@code name} names the code of a process, and {@code text} is its stack. */
    LINGERS,
    /** It has made the mistake that {@code text} describes. */
    ERRS,
    /** Its code has returned. */
    ENDS,
    /** The JVM reports writes from now on. */
    RECORDS,
    /** A place has written to a file or socket. The first time, {@code text} is its stack. */
    WRITES,
    /** So many calls have succeeded: {@code number}. */
    SUCCEEDS,
    /** A call to {@code name} has failed after {@code number} milliseconds, with {@code text}. */
    FAILS,
    /** The journal ends early, for the reason {@code text}. */
    STOPS
  }

  /** An event that concerns no holder. */
  static HolderEvent of(long atMs, Fact fact, long id, String text) {
    return new HolderEvent(atMs, fact, id, HolderKind.PROCESS, "", 0, text);
  }

  /** The lines of {@code text} become further fields. */
  String line() {
    return "%s\t%s\t%s\t%s\t%s\t%s\t%s\n"
        .formatted(
            atMs,
            fact,
            id,
            kind,
            SEPARATORS.matcher(name).replaceAll(" "),
            number,
            SEPARATORS.matcher(text).replaceAll("\t"));
  }

  /** Throws {@link IllegalArgumentException} unless {@link #line} has written it. */
  public static HolderEvent parse(String line) {
    String[] fields = line.split("\t", 7);
    if (fields.length < 7) {
      throw new IllegalArgumentException("expected 7 fields, got: " + line);
    }
    return new HolderEvent(
        Long.parseLong(fields[0]),
        Fact.valueOf(fields[1]),
        Long.parseLong(fields[2]),
        HolderKind.valueOf(fields[3]),
        fields[4],
        Long.parseLong(fields[5]),
        fields[6].replace('\t', '\n'));
  }
}
