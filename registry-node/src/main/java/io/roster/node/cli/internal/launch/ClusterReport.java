package io.roster.node.cli.internal.launch;

import io.roster.node.cli.Table;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;

/**
 * What followed a fault. The components are JSON keys.
 *
 * @param event the subcommand
 * @param unsettled what the nodes still lacked at the time limit, or empty
 */
record ClusterReport(
    String event, String headline, List<Side> sides, List<NameOutcome> names, String unsettled) {

  static final int ROWS_MAX = 40;

  /** {@code names} counts those that the side can look up. */
  record Side(List<String> nodes, int names, String state) {}

  String text() {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    var table = new Table("side", "names", "state");
    sides.forEach(it -> table.row(String.join(",", it.nodes()), it.names(), it.state()));
    table.print(out);
    out.println();
    if (names.isEmpty()) {
      out.println("no name has changed its owner");
    } else {
      var outcomes = new Table("name", "what followed");
      names.stream()
          .limit(ROWS_MAX)
          .forEach(it -> outcomes.row((it.lock() ? "lock " : "") + it.name(), it.describe()));
      outcomes.print(out);
    }
    if (names.size() > ROWS_MAX) {
      out.println("and " + (names.size() - ROWS_MAX) + " more; --json lists all");
    }
    if (!unsettled.isEmpty()) {
      out.println("the nodes have not settled: " + unsettled);
    }
    return headline + "\n" + text.toString().indent(2).replaceAll("(?m) +$", "").stripTrailing();
  }
}
