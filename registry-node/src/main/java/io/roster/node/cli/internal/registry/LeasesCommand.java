package io.roster.node.cli.internal.registry;

import static io.roster.node.cli.internal.console.AdminClient.segment;

import com.google.gson.JsonArray;
import io.roster.node.admin.Json;
import io.roster.node.admin.internal.registry.ListedLease;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.Table;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.console.ListOptions;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code roster leases}: lists and ends the leases of clients. */
@Command(
    name = "leases",
    description = "Shows the leases of clients and who holds them, or ends one.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class LeasesCommand implements RosterCommand {
  private static final int NAMES_MAX = 3;

  @Mixin private AdminConsole admin;
  @Mixin private ListOptions options;

  @Override
  public Integer call() {
    return admin.list("leases", options.select(admin.client(), "/leases"), this::printTable);
  }

  private void printTable(JsonArray leases) {
    var table =
        new Table("key", "holder", "address", "node", "host", "age", "ttl", "names", "locks");
    for (var json : leases) {
      var row = Json.read(json, ListedLease.class);
      table.row(
          row.key(),
          orDash(row.holder()),
          orDash(row.address()),
          orDash(row.holderNode()),
          row.node(),
          time(row.ageMs()),
          time(row.ttlMs()),
          first(row.names()),
          first(row.locks()));
    }
    table.print(admin.out());
  }

  @Command(
      description = {
        "Ends a lease, which frees its names and locks at once.",
        "Its holder learns of that at its next renewal, and may open another lease."
      })
  int end(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "KEY", description = "The key that 'roster leases' shows.")
          String key) {
    return admin.post("/leases/" + segment(key) + "/end", "", _ -> "ended the lease " + key);
  }

  private static String first(List<String> names) {
    int shown = Math.min(NAMES_MAX, names.size());
    return orDash(String.join(", ", names.subList(0, shown)))
        + (shown < names.size() ? " and " + (names.size() - shown) + " more" : "");
  }

  private static String orDash(String text) {
    return text.isEmpty() ? "-" : text;
  }

  /** In the largest unit that fits twice. */
  private static String time(long millis) {
    var time = Duration.ofMillis(millis);
    if (time.toHours() >= 2) {
      return time.toDays() >= 2 ? time.toDays() + " d" : time.toHours() + " h";
    }
    if (time.toMinutes() >= 2) {
      return time.toMinutes() + " min";
    }
    return time.isNegative() ? "-" : time.toSeconds() + " s";
  }
}
