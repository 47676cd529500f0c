package io.roster.bench;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The output format of child programs. A result is a line with the word {@code figure}, a key and a
 * number, separated by tabs. Other lines are ignored.
 */
public final class ResultLines {

  private static final String WORD = "figure";

  private ResultLines() {}

  public static void print(String key, double value) {
    System.out.println(String.format(Locale.ROOT, "%s\t%s\t%.6f", WORD, key, value));
  }

  public static Map<String, Double> parse(String output) throws IOException {
    var figures = new LinkedHashMap<String, Double>();
    for (String line : output.lines().toList()) {
      if (line.startsWith(WORD + "\t")) {
        String[] words = line.split("\t", -1);
        if (words.length != 3 || figures.put(words[1], number(words[2], line)) != null) {
          throw malformed(line);
        }
      }
    }
    return figures;
  }

  private static double number(String word, String line) throws IOException {
    try {
      double value = Double.parseDouble(word);
      if (Double.isFinite(value) && value >= 0) {
        return value;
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
