package io.roster.node.cli;

import com.google.gson.JsonObject;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code roster nodes}. */
@Command(
    name = "nodes",
    description = "Shows the links to other nodes, and pings, makes or ends one.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class NodesCommand implements RosterCommand {

  @Mixin private Listing listing;

  @Override
  public Integer call() {
    return listing.print("/nodes", "node", "incarnation", "route", "protocol");
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Measures a round trip over the link to a node.")
  int ping(
      @Mixin Listing admin,
      @Parameters(paramLabel = "NODE", description = "The node's name.") String node) {
    return admin.post("/nodes/" + AdminClient.segment(node) + "/ping", "", NodesCommand::pong);
  }

  @Command(mixinStandardHelpOptions = true, description = "Joins the cluster of another node.")
  int connect(
      @Mixin Listing admin,
      @Parameters(paramLabel = "HOST:PORT", description = "Its gossip address.") String address) {
    return admin.post(
        "/nodes/connect?address=" + AdminClient.segment(address), "", NodesCommand::pong);
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Ends the link to a node. It stays a member, so a new link follows.")
  int disconnect(
      @Mixin Listing admin,
      @Parameters(paramLabel = "NODE", description = "The node's name.") String node) {
    return admin.post(
        "/nodes/" + AdminClient.segment(node) + "/disconnect", "", _ -> "disconnected " + node);
  }

  private static String pong(JsonObject answer) {
    return String.format(
        Locale.ROOT,
        "%s answered in %.2f ms",
        answer.get("node").getAsString(),
        answer.get("roundTripMicros").getAsLong() / 1e3);
  }
}
