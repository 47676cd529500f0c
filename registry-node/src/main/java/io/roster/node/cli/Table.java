package io.roster.node.cli;

import com.google.common.base.CharMatcher;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine.Help.Ansi;

/**
 * A text table with right-aligned numbers. Control characters are printed as {@code ?}, so that
 * data cannot control the terminal. Not thread-safe.
 */
public final class Table {

  private static final String GAP = "  ";
  private static final Pattern NUMBER =
      Pattern.compile("-|[-+]?[0-9][0-9,.]*( ?(ms|s|B|KB|MB|%))?");
  private static final String RED = "\u001b[31m";
  private static final String PLAIN = "\u001b[0m";

  private final List<String> header;
  private final List<List<String>> rows = new ArrayList<>();

  /** Indexes of the red rows. */
  private final Set<Integer> wrong = new HashSet<>();

  public Table(String... header) {
    this.header = List.of(header);
  }

  public Table row(Object... cells) {
    if (cells.length != header.size()) {
      throw new IllegalArgumentException(
          "expected " + header.size() + " cells, got: " + cells.length);
    }
    var row = new ArrayList<String>(cells.length);
    for (var cell : cells) {
      row.add(CharMatcher.javaIsoControl().replaceFrom(String.valueOf(cell), '?'));
    }
    rows.add(row);
    return this;
  }

  /** Adds a row that a terminal shows in red. */
  public Table wrong(Object... cells) {
    wrong.add(rows.size());
    return row(cells);
  }

  public int size() {
    return rows.size();
  }

  public void print(PrintWriter out) {
    var widths = new int[header.size()];
    var right = new boolean[header.size()];
    for (int column = 0; column < widths.length; column++) {
      measure(column, widths, right);
    }
    out.println(line(header, widths, right));
    boolean colours = !wrong.isEmpty() && Ansi.AUTO.enabled();
    for (int i = 0; i < rows.size(); i++) {
      var line = line(rows.get(i), widths, right);
      // println would flush each row.
      out.append(colours && wrong.contains(i) ? RED + line + PLAIN : line)
          .append(System.lineSeparator());
    }
    out.flush();
  }

  private void measure(int column, int[] widths, boolean[] right) {
    widths[column] = width(header.get(column));
    right[column] = !rows.isEmpty();
    for (var row : rows) {
      var cell = row.get(column);
      widths[column] = Math.max(widths[column], width(cell));
      right[column] = right[column] && NUMBER.matcher(cell).matches();
    }
  }

  private static String line(List<String> cells, int[] widths, boolean[] right) {
    var line = new StringBuilder();
    for (int column = 0; column < widths.length; column++) {
      var cell = cells.get(column);
      var padding = " ".repeat(widths[column] - width(cell));
      line.append(column == 0 ? "" : GAP).append(right[column] ? padding + cell : cell + padding);
    }
    return line.toString().stripTrailing();
  }

  private static int width(String text) {
    return text.codePointCount(0, text.length());
  }
}
