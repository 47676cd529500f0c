package io.roster.node.cli;

import com.google.gson.JsonObject;
import io.roster.node.admin.NodeView.ConflictRow;
import io.roster.node.admin.NodeView.KeptStateRow;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code roster conflicts}. */
@Command(
    name = "conflicts",
    description =
        "Shows recent name conflicts, and worker states that could not be merged after a split.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
final class ConflictsCommand implements RosterCommand {
  private static final String STATES = "/kept-states";

  @Mixin private AdminConsole admin;

  @Override
  public Integer call() {
    var client = admin.client();
    if (admin.isJson()) {
      var both = new JsonObject();
      both.add("names", client.get("/conflicts"));
      both.add("states", client.get(STATES));
      return admin.print(both.toString());
    }
    var names = new Table("name", "winner", "losers", "resolver", "epoch", "at");
    for (var row : client.rows("/conflicts", ConflictRow.class)) {
      var losers = String.join(", ", row.losers());
      var time = Instant.ofEpochMilli(row.atMs());
      names.row(row.name(), row.winner(), losers, row.resolver(), row.epoch(), time);
    }
    names.print(admin.out());
    var states = new Table("worker", "kept state", "written on", "writer started", "bytes");
    for (var row : client.rows(STATES, KeptStateRow.class)) {
      states.row(
          row.worker(), row.id(), row.node(), Instant.ofEpochMilli(row.sinceMs()), row.bytes());
    }
    if (states.size() > 0) {
      admin.print("");
      states.print(admin.out());
      admin.print("");
      admin.print("roster conflicts read|discard WORKER STATE shows or deletes a kept state.");
    }
    return OK;
  }

  @Command(description = "Prints a kept state as JSON.")
  int read(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "WORKER", description = "The worker's name.") String worker,
      @Parameters(paramLabel = "STATE", description = "The state's id.") String id) {
    return admin.print(
        admin.client().get(path(worker, id)).getAsJsonObject().get("state").toString());
  }

  @Command(description = "Deletes a kept state.")
  int discard(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "WORKER", description = "The worker's name.") String worker,
      @Parameters(paramLabel = "STATE", description = "The state's id.") String id) {
    var response = admin.client().request("DELETE", path(worker, id), "", Duration.ofSeconds(20));
    return admin.print(response, _ -> "discarded");
  }

  private static String path(String worker, String id) {
    return STATES + "/" + AdminClient.segment(worker) + "/" + AdminClient.segment(id);
  }
}
