package io.roster.node.cli.internal.registry;

import com.google.gson.JsonElement;
import io.roster.core.identity.ProcessName;
import io.roster.node.admin.Json;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.Table;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.names.internal.history.ClaimHolder;
import io.roster.node.names.internal.history.HistoryReport;
import io.roster.node.names.internal.history.OwnerEnd;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code roster history}: shows why the owners of a name or lock have ended. */
@Command(
    name = "history",
    description = {
      "Shows the recent owners of a name or lock, and why each ended.",
      "It merges what the reachable nodes remember, and names the others. Of a worker, it shows the present process and the merged or kept states. Exits with 1 if no owner is known."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class HistoryCommand implements RosterCommand {
  @Mixin private AdminConsole admin;

  @Parameters(paramLabel = "NAME", description = "A global name or a lock.")
  private String name;

  @Override
  public Integer call() {
    JsonElement json =
        admin.client().get("/history?name=" + AdminClient.segment(new ProcessName(name).value()));
    HistoryReport report = Json.read(json, HistoryReport.class);
    admin.show(json, _ -> print(report));
    if (report.owners().isEmpty()) {
      admin.note("no node that replied remembers an owner of " + name);
      return FAILED;
    }
    return OK;
  }

  private void print(HistoryReport report) {
    var table = new Table("kind", "from", "until", "node", "owner", "token", "reason");
    for (HistoryReport.Owner it : report.owners()) {
      table.row(
          it.lock() ? "lock" : "name",
          time(it.fromMs()),
          it.untilMs() == 0 || it.cause() == OwnerEnd.KEPT ? "-" : time(it.untilMs()),
          it.holderNode().isEmpty() ? "-" : it.holderNode(),
          new ClaimHolder(it.owner(), it.holderNode(), it.holderAddress(), "").describe(),
          it.token() == 0 ? "-" : it.token(),
          it.explanation());
    }
    if (table.size() > 0) {
      table.print(admin.out());
      admin.print("");
    }
    admin.print(
        "Owners that ended before %s (%s) may be missing."
            .formatted(time(report.sinceMs()), ZoneId.systemDefault()));
    if (!report.silentNodes().isEmpty()) {
      admin.print("Nodes that did not reply: " + String.join(", ", report.silentNodes()));
    }
    if (report.truncated()) {
      admin.print("The store did not reply, so the kept states of a worker may be missing.");
    }
  }

  private static String time(long millis) {
    return DateTimeFormatter.ofPattern("MM-dd HH:mm:ss.SSS")
        .format(Instant.ofEpochMilli(millis).atZone(ZoneId.systemDefault()));
  }
}
