package io.roster.demo.input;

import com.google.common.base.CharMatcher;
import io.roster.core.identity.ProcessName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/** Turns the text of an input into posts, and reports the rows that it skips. */
final class ChatParser {

  /** The characters of the line under a header. */
  private static final CharMatcher RULE = CharMatcher.anyOf("-=+:");

  private static final String ADVICE =
      "For CSV with any separator, use --separator, such as --separator ';' or --separator tab";

  private static final int NOTES_MAX = 10;
  private static final int SHOWN_MAX = 60;

  private final String source;
  private final CSVFormat format;
  private final Consumer<String> notes;
  private final SequencedMap<String, List<ChatPost>> rooms = new LinkedHashMap<>();
  private ChatColumns columns = ChatColumns.WITHOUT_HEADER;
  private long line = 1;
  private int posts;
  private int noted;

  ChatParser(String source, CSVFormat format, Consumer<String> notes) {
    this.source = source;
    this.format = format;
    this.notes = notes;
  }

  ChatInput parse(String text) throws IOException {
    // Each of several concatenated files can begin with a byte order mark.
    String lines = text.replace("\r\n", "\n").replace("\n\uFEFF", "\n");
    // An accent can be one character or two. Both spellings must name the same room.
    String normal = Normalizer.normalize(lines, Normalizer.Form.NFC);
    try (var rows = CSVParser.parse(normal, format)) {
      for (CSVRecord row : rows) {
        read(row.stream().map(CharMatcher.whitespace()::trimFrom).toList());
        line = rows.getCurrentLineNumber() + 1;
      }
    } catch (UncheckedIOException _) {
      throw refusal("a closing quote before the next separator or line end. " + ADVICE);
    }
    if (rooms.isEmpty()) {
      throw new IllegalArgumentException(
          "input %s: expected lines of room<TAB>user<TAB>text, got: %s"
              .formatted(source, noted > 0 ? "only a header" : "no line"));
    }
    return new ChatInput(rooms);
  }

  /** Concatenated files have more than one header. */
  private void read(List<String> row) {
    String text = String.join(format.getDelimiterString(), row);
    if (text.length() > ChatInput.LINE_MAX) {
      throw refusal("at most %d characters, got: %d".formatted(ChatInput.LINE_MAX, text.length()));
    }
    if (row.stream().allMatch(String::isEmpty)) {
      return;
    }
    var header = ChatColumns.ofHeader(row);
    if (header.isPresent()) {
      columns = header.get();
      note("skipped a header: " + shown(text));
    } else if (posts == 0 && row.stream().allMatch(RULE::matchesAllOf)) {
      note("skipped a rule: " + shown(text));
    } else if (columns.fits(row)) {
      add(
          new ChatPost(row.get(columns.room()), row.get(columns.user()), row.get(columns.text())),
          text);
    } else {
      String expected =
          columns.equals(ChatColumns.WITHOUT_HEADER)
              ? String.join(
                  format.getDelimiterString().replace("\t", "<TAB>"), "room", "user", "text")
              : "the " + columns.width() + " fields of the header";
      throw refusal(
          "%s, got %d field%s: %s. %s"
              .formatted(expected, row.size(), row.size() == 1 ? "" : "s", shown(text), ADVICE));
    }
  }

  private void add(ChatPost post, String text) {
    if (post.room().isEmpty() || post.user().isEmpty()) {
      throw refusal("a room and a user, got: " + shown(text));
    }
    if (!format.isQuoteCharacterSet()) {
      if (isQuoted(post.room()) || isQuoted(post.user())) {
        throw refusal("a room and a user without quotes, got: " + shown(text) + ". " + ADVICE);
      } else if (isQuoted(post.text())) {
        note("kept the quotes around the text. If a spreadsheet added them, use --separator tab");
      }
    }
    try {
      var _ = new ProcessName(post.room());
    } catch (IllegalArgumentException e) {
      throw refusal("the room to be a process name: " + e.getMessage());
    }
    rooms.computeIfAbsent(post.room(), _ -> new ArrayList<>()).add(post);
    posts++;
    if (rooms.size() > ChatInput.ROOMS_MAX || posts > ChatInput.POSTS_MAX) {
      throw refusal(
          "at most %d rooms and %d posts".formatted(ChatInput.ROOMS_MAX, ChatInput.POSTS_MAX));
    }
  }

  private static boolean isQuoted(String field) {
    return field.length() > 1 && field.startsWith("\"") && field.endsWith("\"");
  }

  private void note(String note) {
    noted++;
    if (noted <= NOTES_MAX) {
      notes.accept("input %s line %d: %s".formatted(source, line, note));
    } else if (noted == NOTES_MAX + 1) {
      notes.accept("input %s: further notes are omitted".formatted(source));
    }
  }

  private IllegalArgumentException refusal(String expected) {
    return new IllegalArgumentException(
        "input %s line %d: expected %s".formatted(source, line, expected));
  }

  private static String shown(String text) {
    var visible = text.replace("\t", "\\t").replace("\n", "\\n");
    return "\"%s\""
        .formatted(visible.length() <= SHOWN_MAX ? visible : visible.substring(0, SHOWN_MAX) + "…");
  }
}
