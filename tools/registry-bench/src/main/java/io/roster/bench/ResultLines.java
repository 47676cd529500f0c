package io.roster.bench;

import com.google.common.base.Joiner;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The output format of child programs. A result is a line with the word {@code figure}, a key and
 * the rounds, separated by tabs. The rounds are numbers, separated by spaces. Those of the first
 * minute may follow after a semicolon. Other lines are ignored.
 */
public final class ResultLines {

  private static final String WORD = "figure";

  private ResultLines() {}

  public static void print(String key, Rounds rounds) {
    System.out.println(WORD + "\t" + key + "\t" + numbers(rounds));
  }

  private static String numbers(Rounds rounds) {
    Rounds early = rounds.firstMinute();
    return Joiner.on(' ').join(rounds.figures()) + (early == null ? "" : ";" + numbers(early));
  }

  public static Map<String, Rounds> parse(String output) throws IOException {
    var figures = new LinkedHashMap<String, Rounds>();
    for (String line : output.lines().toList()) {
      if (line.startsWith(WORD + "\t")) {
        String[] words = line.split("\t", -1);
        if (words.length != 3 || figures.put(words[1], rounds(words[2], line)) != null) {
          throw malformed(line);
        }
      }
    }
    return figures;
  }

  private static Rounds rounds(String numbers, String line) throws IOException {
    String[] parts = numbers.split(";", 2);
    try {
      var values = Stream.of(parts[0].split(" ", -1)).map(Double::valueOf).toList();
      if (values.stream().allMatch(value -> Double.isFinite(value) && value >= 0)) {
        return new Rounds(values, parts.length == 1 ? null : rounds(parts[1], line));
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw malformed(line);
  }

  private static IOException malformed(String line) {
    return new IOException("expected the word figure, a new key and a number, got: " + line);
  }

  /** Formats a result for display. */
  public static String text(double value) {
    return String.format(
        Locale.ROOT, value < 10 ? "%.2f" : value < 1_000 ? "%.1f" : "%,.0f", value);
  }
}
