package io.roster.node.cli.internal.operate;

import com.google.gson.JsonObject;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.console.ListOptions;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code roster nodes}: shows and changes a node's links to other nodes. */
@Command(name = "nodes", description = "Shows, pings, opens or closes links to other nodes.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class NodesCommand implements RosterCommand {

  @Mixin private AdminConsole admin;
  @Mixin private ListOptions options;

  @Override
  public Integer call() {
    return admin.list("links", "/nodes", options, "node", "incarnation", "route", "protocol");
  }

  @Command(description = "Measures a round trip over the link to a node.")
  int ping(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "NODE", description = "The node's name.") String node) {
    return admin.post("/nodes/" + AdminClient.segment(node) + "/ping", "", NodesCommand::pong);
  }

  @Command(description = "Joins the cluster of another node.")
  int connect(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "HOST:PORT", description = "Its gossip address.") String address) {
    return admin.post(
        "/nodes/connect?address=" + AdminClient.segment(address), "", NodesCommand::pong);
  }

  @Command(description = "Closes the link to a node. It stays a member and reconnects.")
  int disconnect(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "NODE", description = "The node's name.") String node) {
    return admin.post(
        "/nodes/" + AdminClient.segment(node) + "/disconnect", "", _ -> "disconnected " + node);
  }

  private static String pong(JsonObject answer) {
    return String.format(
        Locale.ROOT,
        "%s replied in %.2f ms",
        answer.get("node").getAsString(),
        answer.get("roundTripMicros").getAsLong() / 1e3);
  }
}
