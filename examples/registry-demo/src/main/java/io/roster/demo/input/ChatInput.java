package io.roster.demo.input;

import io.roster.net.internal.input.UserText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Consumer;

/** The posts of every room, in input order. */
public record ChatInput(SequencedMap<String, List<ChatPost>> rooms) {

  /** All rooms are replayed concurrently. */
  public static final int ROOMS_MAX = 10_000;

  /** The whole input is held in memory. */
  public static final int POSTS_MAX = 5_000_000;

  public static final int LINE_MAX = 64 * 1024;

  private static final int BYTES_MAX = 512 << 20;
  private static final String SAMPLE = "sample.tsv";

  /**
   * Throws {@link IllegalArgumentException} if the file is missing or malformed. {@code notes}
   * receives a message for a skipped header or title.
   */
  public static ChatInput read(Path file, Consumer<String> notes) {
    if (Files.isDirectory(file)) {
      throw new IllegalArgumentException(
          "input %s: expected a file, got: a folder".formatted(file));
    }
    try {
      return ChatParser.parse(file.toString(), text(file), notes);
    } catch (NoSuchFileException e) {
      throw new IllegalArgumentException(
          "input %s: expected a file with lines of room<TAB>user<TAB>text, got: no such file"
              .formatted(file));
    } catch (IOException e) {
      String reason = e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
      throw new IllegalArgumentException("input %s: cannot be read: %s".formatted(file, reason));
    }
  }

  private static String text(Path file) throws IOException {
    byte[] bytes = UserText.bytes(file, BYTES_MAX);
    // The signatures of zip (.xlsx and .ods), .xls and gzip.
    String start = HexFormat.of().formatHex(bytes, 0, Math.min(4, bytes.length));
    if (start.matches("504b0304|d0cf11e0|1f8b.*")) {
      throw new IllegalArgumentException(
          "input %s: expected text, got: a workbook or a compressed file; save it as text, or unpack it"
              .formatted(file));
    }
    return UserText.decode(bytes, file.toString());
  }

  /** The sample that ships with the demo. */
  public static ChatInput sample() {
    try (var in = ChatInput.class.getResourceAsStream(SAMPLE)) {
      return parse(SAMPLE, Objects.requireNonNull(in, SAMPLE));
    } catch (IOException e) {
      throw new IllegalStateException("invariant: the sample can be read", e);
    }
  }

  static ChatInput parse(String source, InputStream in) throws IOException {
    return ChatParser.parse(source, UserText.read(in, source, BYTES_MAX), _ -> {});
  }

  public int posts() {
    return rooms.values().stream().mapToInt(List::size).sum();
  }
}
