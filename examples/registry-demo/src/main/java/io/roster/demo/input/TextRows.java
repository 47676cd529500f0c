package io.roster.demo.input;

import com.google.common.base.CharMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits text into rows of fields, as spreadsheets write them and as people type them.
 *
 * <p>A field in double quotes can contain separators, line ends and doubled quotes. Unlike in CSV,
 * any other quote is an ordinary character, because a typed post can begin with a quotation.
 */
final class TextRows {

  /** {@code line} is the number of the row's first line, and {@code text} is the unsplit row. */
  record Row(int line, String text, List<String> fields) {

    long filled() {
      return fields.stream().filter(field -> !field.isEmpty()).count();
    }

    boolean isEmptyAfter(int width) {
      return fields.stream().skip(width).allMatch(String::isEmpty);
    }
  }

  /** Includes the byte order marks of concatenated files, and the end-of-file mark of DOS. */
  private static final CharMatcher SPACE =
      CharMatcher.whitespace().or(CharMatcher.anyOf("\uFEFF\u200B\u001A"));

  /** A quote that would enclose another post was typed, not written by a spreadsheet. */
  private static final Pattern POST = Pattern.compile("\n[^\t\n]++\t[^\t\n]++\t");

  private final String text;
  private final char separator;
  private final Matcher quoted;
  private int position;
  private int line = 1;

  /** The lines of {@code text} end with a line feed alone. */
  TextRows(String text, char separator) {
    this.text = text;
    this.separator = separator;
    String field = "[ \uFEFF]*+\"((?:[^\"]++|\"\")*+)\" *+(?=[\n" + separator + "]|\\z)";
    quoted = Pattern.compile(field).matcher(text);
  }

  /** The next row that is not blank. Its fields have no spaces around them. */
  Optional<Row> next() {
    while (position < text.length()) {
      Row row = row();
      if (row.filled() > 0) {
        return Optional.of(row);
      }
    }
    return Optional.empty();
  }

  private Row row() {
    int start = position;
    var fields = new ArrayList<String>();
    do {
      fields.add(SPACE.trimFrom(field()));
      position++;
    } while (position <= text.length() && text.charAt(position - 1) == separator);
    var row = new Row(line, text.substring(start, position - 1), fields);
    line += 1 + CharMatcher.is('\n').countIn(row.text());
    return row;
  }

  /** Stops at the separator or line end after the field. */
  private String field() {
    if (quoted.region(position, text.length()).lookingAt()
        && !POST.matcher(quoted.group(1)).find()) {
      position = quoted.end();
      return quoted.group(1).replace("\"\"", "\"");
    }
    int start = position;
    while (position < text.length()
        && text.charAt(position) != separator
        && text.charAt(position) != '\n') {
      position++;
    }
    return text.substring(start, position);
  }
}
