package io.roster.node.cli.internal.registry;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.roster.node.admin.NodeView.ConflictRow;
import io.roster.node.admin.NodeView.KeptStateRow;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.Table;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.console.ListOptions;
import io.roster.node.common.internal.json.JsonMessages;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code roster conflicts}: shows the conflicts that a heal has found. */
@Command(
    name = "conflicts",
    description =
        "Shows recent name conflicts, and worker states that could not be merged after a split.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class ConflictsCommand implements RosterCommand {
  private static final String STATES = "/kept-states";

  @Mixin private AdminConsole admin;
  @Mixin private ListOptions options;

  @Option(
      names = "--only",
      paramLabel = "names|states",
      description = "List only one of the two. Required with --after and --where.")
  private @Nullable Kind only;

  private enum Kind {
    NAMES,
    STATES
  }

  @Override
  public Integer call() {
    if (only == null && options.isSpecific()) {
      throw CommandFailure.usage(
          "expected --only names or --only states with --after and --where, got: neither");
    }
    var names = select(Kind.NAMES, "/conflicts");
    if (!admin.isJson() && only != Kind.STATES) {
      printNames(names.as(ConflictRow.class)); // the states need the store, which may be away
    }
    var states = select(Kind.STATES, STATES);
    if (admin.isJson()) {
      var both = new JsonObject();
      both.add("names", names.rows());
      both.add("states", states.rows());
      admin.print(both.toString());
    } else {
      printStates(states.as(KeptStateRow.class));
    }
    names.hint("conflicts").ifPresent(line -> admin.hint(line + " --only names"));
    states.hint("kept states").ifPresent(line -> admin.hint(line + " --only states"));
    return OK;
  }

  private ListOptions.Selection select(Kind kind, String path) {
    return only == null || only == kind
        ? options.select(admin.client(), path)
        : new ListOptions.Selection(new JsonArray(), Optional.empty());
  }

  private void printNames(List<ConflictRow> rows) {
    var names = new Table("name", "winner", "losers", "resolver", "epoch", "at");
    for (var row : rows) {
      var losers = String.join(", ", row.losers());
      var time = Instant.ofEpochMilli(row.atMs());
      names.row(row.name(), row.winner(), losers, row.resolver(), row.epoch(), time);
    }
    names.print(admin.out());
  }

  private void printStates(List<KeptStateRow> rows) {
    var states = new Table("worker", "kept state", "written on", "writer started", "bytes");
    for (var row : rows) {
      states.row(
          row.worker(), row.id(), row.node(), Instant.ofEpochMilli(row.sinceMs()), row.bytes());
    }
    if (states.size() > 0 || only == Kind.STATES) {
      admin.print("");
      states.print(admin.out());
      admin.print("");
      admin.print("roster conflicts read|discard WORKER STATE shows or deletes a kept state.");
    }
  }

  @Command(description = "Prints a kept state as JSON.")
  int read(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "WORKER", description = "The worker's name.") String worker,
      @Parameters(paramLabel = "STATE", description = "The state's id.") String id) {
    var kept = admin.client().get(path(worker, id)).getAsJsonObject();
    var state = admin.isJson() ? kept.get("state") : JsonMessages.readable(kept, "state");
    return admin.print(state.toString());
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
