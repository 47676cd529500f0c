package io.roster.testkit.agent;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A message between a drill and an agent: tab-separated words, after a prefix that distinguishes it
 * from other output of the node.
 */
public record AgentLine(String verb, List<String> words) {

  private static final String MARK = "@drill\t";

  public AgentLine {
    words = List.copyOf(words);
    for (var word : words) {
      if (word.indexOf('\t') >= 0 || word.indexOf('\n') >= 0) {
        throw new IllegalArgumentException(
            "expected words without tabs or line breaks, got: " + word);
      }
    }
  }

  public static AgentLine of(String verb, Object... words) {
    return new AgentLine(verb, Stream.of(words).map(String::valueOf).toList());
  }

  /** Sends a line from an agent to the drill. */
  public static void print(String verb, Object... words) {
    System.out.println(of(verb, words));
  }

  /** Returns empty if the line lacks the prefix. */
  public static Optional<AgentLine> parse(String line) {
    if (!line.startsWith(MARK)) {
      return Optional.empty();
    }
    var words = List.of(line.substring(MARK.length()).split("\t", -1));
    return Optional.of(new AgentLine(words.getFirst(), words.subList(1, words.size())));
  }

  /** This line with further words. */
  public AgentLine plus(Stream<?> more) {
    return of(verb, Stream.concat(words.stream(), more).toArray());
  }

  public String word(int index) {
    if (index >= words.size()) {
      throw new IllegalArgumentException(
          "expected at least %d words after %s, got: %s".formatted(index + 1, verb, words));
    }
    return words.get(index);
  }

  public int number(int index) {
    try {
      return Integer.parseInt(word(index));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "expected a number after %s, got: %s".formatted(verb, word(index)), e);
    }
  }

  public long longNumber(int index) {
    return Long.parseLong(word(index));
  }

  @Override
  public String toString() {
    return words.isEmpty() ? MARK + verb : MARK + verb + "\t" + String.join("\t", words);
  }
}
