package io.roster.demo.input;

import com.google.common.base.CharMatcher;
import io.roster.core.identity.ProcessName;
import io.roster.demo.input.TextRows.Row;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Turns the text of an input into posts, and reports the rows that it skips. */
final class ChatParser {

  private static final String SEPARATORS = "\t;,|";

  /** The characters of the line under a header. */
  private static final CharMatcher RULE = CharMatcher.anyOf("-=+: " + SEPARATORS);

  /** So many rows decide on the separator, and can be titles. */
  private static final int HEAD_ROWS = 20;

  private static final int NOTES_MAX = 10;
  private static final int SHOWN_MAX = 60;

  private final String source;
  private final Consumer<String> notes;
  private final SequencedMap<String, List<ChatPost>> rooms = new LinkedHashMap<>();
  private ChatColumns columns = ChatColumns.WITHOUT_HEADER;
  private int posts;
  private int noted;

  private ChatParser(String source, Consumer<String> notes) {
    this.source = source;
    this.notes = notes;
  }

  static ChatInput parse(String source, String text, Consumer<String> notes) {
    String lines = text.replace("\r\n", "\n").replace('\r', '\n');
    // An accent can be one character or two. Both spellings must name the same room.
    return new ChatParser(source, notes).read(Normalizer.normalize(lines, Normalizer.Form.NFC));
  }

  private ChatInput read(String text) {
    char separator = separatorOf(text);
    int headerLine = header(head(text, separator)).map(Row::line).orElse(0);
    var rows = new TextRows(text, separator);
    for (var row = rows.next(); row.isPresent(); row = rows.next()) {
      if (row.get().line() < headerLine) {
        skip(row.get(), "a title");
      } else {
        read(row.get(), separator);
      }
    }
    if (rooms.isEmpty()) {
      throw new IllegalArgumentException(
          "input %s: expected lines of room<TAB>user<TAB>text, got: %s"
              .formatted(source, headerLine > 0 ? "only a header" : "no line"));
    }
    return new ChatInput(rooms);
  }

  private static char separatorOf(String text) {
    for (int i = 0; i < SEPARATORS.length(); i++) {
      char separator = SEPARATORS.charAt(i);
      List<Row> head = head(text, separator);
      boolean isTable =
          separator == '\t'
              ? head.stream().anyMatch(row -> row.filled() > 1)
              : head.stream().allMatch(ChatColumns.WITHOUT_HEADER::fits);
      if (isTable || header(head).isPresent()) {
        return separator;
      }
    }
    return '\t';
  }

  private static List<Row> head(String text, char separator) {
    var rows = new TextRows(text, separator);
    return Stream.generate(rows::next).limit(HEAD_ROWS).flatMap(Optional::stream).toList();
  }

  /** The header, if the rows above it are too short to be posts. */
  private static Optional<Row> header(List<Row> head) {
    return head.stream()
        .filter(row -> row.filled() > 2)
        .findFirst()
        .filter(row -> ChatColumns.ofHeader(row).isPresent());
  }

  /** Concatenated files have more than one header. */
  private void read(Row row, char separator) {
    if (row.text().length() > ChatInput.LINE_MAX) {
      throw refusal(
          row, "at most %d characters, got: %d".formatted(ChatInput.LINE_MAX, row.text().length()));
    }
    var header = ChatColumns.ofHeader(row);
    if (header.isPresent()) {
      columns = header.get();
      skip(row, "a header");
    } else if (posts == 0 && RULE.matchesAllOf(row.text())) {
      skip(row, "a rule");
    } else if (columns.fits(row)) {
      add(row);
    } else {
      int count = row.fields().size();
      String expected =
          columns.equals(ChatColumns.WITHOUT_HEADER)
              ? String.join(separator == '\t' ? "<TAB>" : "" + separator, "room", "user", "text")
              : "the " + columns.width() + " fields of the header";
      throw refusal(
          row,
          "%s, got %d field%s: %s".formatted(expected, count, count == 1 ? "" : "s", shown(row)));
    }
  }

  private void add(Row row) {
    String room = row.fields().get(columns.room());
    String user = row.fields().get(columns.user());
    if (room.isEmpty() || user.isEmpty()) {
      throw refusal(row, "a room and a user, got: " + shown(row));
    }
    try {
      var _ = new ProcessName(room);
    } catch (IllegalArgumentException e) {
      throw refusal(row, "the room to be a process name: " + e.getMessage());
    }
    var post = new ChatPost(room, user, row.fields().get(columns.text()));
    rooms.computeIfAbsent(room, _ -> new ArrayList<>()).add(post);
    posts++;
    if (rooms.size() > ChatInput.ROOMS_MAX || posts > ChatInput.POSTS_MAX) {
      throw refusal(
          row, "at most %d rooms and %d posts".formatted(ChatInput.ROOMS_MAX, ChatInput.POSTS_MAX));
    }
  }

  private void skip(Row row, String kind) {
    noted++;
    if (noted <= NOTES_MAX) {
      notes.accept(
          "input %s line %d: skipped %s: %s".formatted(source, row.line(), kind, shown(row)));
    } else if (noted == NOTES_MAX + 1) {
      notes.accept(
          "input %s: further titles and headers are skipped without a note".formatted(source));
    }
  }

  private IllegalArgumentException refusal(Row row, String expected) {
    return new IllegalArgumentException(
        "input %s line %d: expected %s".formatted(source, row.line(), expected));
  }

  private static String shown(Row row) {
    var visible = row.text().replace("\t", "\\t").replace("\n", "\\n");
    return "\"%s\""
        .formatted(visible.length() <= SHOWN_MAX ? visible : visible.substring(0, SHOWN_MAX) + "…");
  }
}
