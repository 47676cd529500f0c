package io.roster.node.cli.internal.launch;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.roster.net.codec.internal.layout.TypeChange;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.Table;
import io.roster.node.config.NodeOptions;
import io.roster.node.internal.deploy.DeployReport;
import io.roster.node.internal.deploy.LoadedBuild;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;

/** What {@code roster node --check --against} has found. The components are JSON keys. */
record AgainstReport(
    String verdict, int exitCode, String compared, List<Row> changes, List<String> unchecked) {

  private static final int TWO_STEPS = 3;
  private static final int NO_ROLLBACK = 4;

  record Row(String verdict, String subject, String where, String change, String remedy) {

    static Row of(TypeChange it) {
      return new Row(it.verdict().label(), it.subject(), it.where(), it.change(), it.remedy());
    }

    /** Equal for one change of a record in all the types that share it. */
    List<String> key() {
      return List.of(verdict, where.isEmpty() ? subject : where, change, remedy);
    }
  }

  static AgainstReport of(List<Path> oldJars, NodeOptions options) {
    if (options.modules().isEmpty()) {
      throw CommandFailure.usage("option --against: expected the new build in --module, got: none");
    }
    try (var old = new LoadedBuild("the old build (--against)");
        var current = new LoadedBuild("the new build (--module)")) {
      oldJars.forEach(old::load);
      options.modules().forEach(current::load);
      return of(DeployReport.of(old, current, options.settings()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static AgainstReport of(DeployReport report) {
    int exitCode =
        switch (report.verdict()) {
          case SAFE -> RosterCommand.OK;
          case SAFE_ONLY_IN_TWO_STEPS -> TWO_STEPS;
          case NO_ROLLBACK -> NO_ROLLBACK;
          case BREAKS_CALLS, BREAKS_STORED_DATA -> RosterCommand.FAILED;
        };
    return new AgainstReport(
        report.verdict().label(),
        exitCode,
        report.compared(),
        report.changes().stream().map(Row::of).toList(),
        report.unchecked());
  }

  /** Prints a change of a shared record once. A remedy has its own line, to fit a terminal. */
  void print(PrintWriter out) {
    var table = new Table("verdict", "in", "change");
    for (List<Row> same :
        changes.stream().collect(groupingBy(Row::key, LinkedHashMap::new, toList())).values()) {
      Row row = same.getFirst();
      int others = same.size() - 1;
      String subject = row.subject() + (others == 0 ? "" : " and " + others + " more");
      String where = row.where().isEmpty() ? "" : row.where() + ": ";
      table.row(row.verdict(), subject, where + row.change());
      if (!row.remedy().isEmpty()) {
        table.row("", "", "  remedy: " + row.remedy());
      }
    }
    if (!changes.isEmpty()) {
      table.print(out);
      out.println();
    }
    if (!unchecked.isEmpty()) {
      out.println("not checked:");
      unchecked.forEach(it -> out.println("  - " + it));
    }
    out.println(compared + ", changes: " + changes.size());
    out.println("verdict: " + verdict);
    out.flush();
  }
}
