package io.roster.demo.input;

import io.roster.net.internal.input.UserText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.apache.commons.csv.CSVFormat;

/** The posts of every room, in input order. */
public record ChatInput(SequencedMap<String, List<ChatPost>> rooms) {

  /** All rooms are replayed concurrently. */
  public static final int ROOMS_MAX = 10_000;

  /** The whole input is held in memory. */
  public static final int POSTS_MAX = 5_000_000;

  public static final int LINE_MAX = 64 * 1024;

  private static final int BYTES_MAX = 512 << 20;
  private static final String SAMPLE = "sample.tsv";

  /** Quotes are ordinary characters, because a typed post can begin with a quotation. */
  private static final CSVFormat LINES =
      CSVFormat.RFC4180.builder().setDelimiter('\t').setQuote(null).get();

  /**
   * Throws {@link IllegalArgumentException} if the file is missing or malformed. {@code notes}
   * receives a message for each row that is skipped or doubtful.
   *
   * @param separator makes the file CSV; a comma by default if its name ends with {@code .csv}
   */
  public static ChatInput read(Path file, Optional<Character> separator, Consumer<String> notes) {
    if (Files.isDirectory(file)) {
      throw new IllegalArgumentException(
          "input %s: expected a file, got: a folder".formatted(file));
    }
    boolean isCsv = file.toString().toLowerCase(Locale.ROOT).endsWith(".csv");
    CSVFormat format = separator.map(ChatInput::csv).orElse(isCsv ? csv(',') : LINES);
    try {
      return new ChatParser(file.toString(), format, notes).parse(UserText.read(file, BYTES_MAX));
    } catch (NoSuchFileException e) {
      throw new IllegalArgumentException(
          "input %s: expected a file with lines of room<TAB>user<TAB>text, got: no such file"
              .formatted(file));
    } catch (IOException e) {
      String reason = e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
      throw new IllegalArgumentException("input %s: cannot be read: %s".formatted(file, reason));
    }
  }

  private static CSVFormat csv(char separator) {
    return CSVFormat.RFC4180
        .builder()
        .setDelimiter(separator)
        .setIgnoreSurroundingSpaces(true)
        .get();
  }

  /** The sample that ships with the demo. */
  public static ChatInput sample() {
    try (var in = ChatInput.class.getResourceAsStream(SAMPLE)) {
      String text = UserText.read(Objects.requireNonNull(in, SAMPLE), SAMPLE, BYTES_MAX);
      return new ChatParser(SAMPLE, LINES, _ -> {}).parse(text);
    } catch (IOException e) {
      throw new IllegalStateException("invariant: the sample can be read", e);
    }
  }

  public int posts() {
    return rooms.values().stream().mapToInt(List::size).sum();
  }
}
