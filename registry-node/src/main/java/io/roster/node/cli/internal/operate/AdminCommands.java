package io.roster.node.cli.internal.operate;

import static io.roster.node.cli.internal.console.AdminClient.segment;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.roster.core.identity.ProcessName;
import io.roster.node.admin.Json;
import io.roster.node.admin.NodeView;
import io.roster.node.admin.internal.registry.ProcessRoutes;
import io.roster.node.admin.internal.registry.ProcessRoutes.ZombieList;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.console.JsonArgument;
import io.roster.node.cli.internal.console.ListOptions;
import io.roster.node.cli.internal.workers.ExportCommand;
import io.roster.node.common.internal.json.JsonMessages;
import io.roster.node.names.internal.history.ClaimHolder;
import io.roster.node.quorum.internal.MajorityHealth;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that send one request to an admin port. Each method is the command of that name. */
public final class AdminCommands {

  private static final int WAITERS_SHOWN = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private AdminCommands() {}

  @Command(description = "Shows the global names and their owners.")
  static int names(@Mixin AdminConsole admin, @Mixin ListOptions options) {
    return admin.list(
        "names", "/names", options, AdminCommands::showHolder, "name", "node", "holder", "epoch");
  }

  @Command(description = "Shows the owner of a global name. Exits with 1 if there is none.")
  static int whereis(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "NAME", description = "The global name.") String name) {
    var path = "/names/" + segment(new ProcessName(name).value());
    return admin.print(
        admin.client().get(path),
        json -> {
          var row = Json.read(json, NodeView.NameRow.class);
          ClaimHolder holder = holderOf(json);
          String epoch = " (epoch " + row.epoch() + ")";
          if (holder.lease().isEmpty()) {
            return row.pid() + " on " + row.node() + epoch;
          }
          String place = holder.node().isEmpty() ? "outside the cluster" : "on " + holder.node();
          return "lease " + place + epoch + ", held by " + holder.describe();
        });
  }

  private static ClaimHolder holderOf(JsonObject row) {
    return new ClaimHolder(
        row.get("holder").getAsString(),
        row.get("holderNode").getAsString(),
        row.get("holderAddress").getAsString(),
        row.get("lease").getAsString());
  }

  /** A table has the node of the holder, where the JSON has the host of a lease. */
  private static void showHolder(JsonObject row) {
    ClaimHolder holder = holderOf(row);
    row.addProperty("node", holder.node());
    row.addProperty("holder", holder.describe());
  }

  @Command(description = "Shows recent moves of workers between nodes.")
  static int moves(@Mixin AdminConsole admin, @Mixin ListOptions options) {
    return admin.list("moves", "/moves", options, "name", "from", "to", "phase", "tookMs:took ms");
  }

  @Command(
      description = {
        "Shows the processes of one node, including its own parts, and then any zombies with their stacks.",
        "The supervisor 'roster' runs the parts roster.gossip, roster.links, roster.names,",
        "roster.health, roster.majority, roster.lookups, roster.groups, roster.workers, roster.clients and roster.admin."
      })
  static int ps(@Mixin AdminConsole admin, @Mixin ListOptions options) {
    int code =
        admin.list(
            "processes",
            "/processes",
            options,
            "pid",
            "name",
            "kind",
            "status",
            "mailbox",
            "handled");
    print(admin, admin.client().value(ProcessRoutes.ZOMBIES, ZombieList.class));
    return code;
  }

  private static void print(AdminConsole admin, ZombieList zombies) {
    for (var zombie : zombies.shown()) {
      admin.hint("\nzombie: " + zombie.description());
      zombie.stack().forEach(frame -> admin.hint("    at " + frame));
    }
    if (zombies.count() > zombies.shown().size()) {
      admin.hint("\nand %d more zombies".formatted(zombies.count() - zombies.shown().size()));
    }
  }

  @Command(description = "Shows the locks that are held, with their holders, tokens and waiters.")
  static int locks(@Mixin AdminConsole admin, @Mixin ListOptions options) {
    return admin.list(
        "locks",
        "/locks",
        options,
        row -> {
          showHolder(row);
          addNextWaiters(row);
        },
        "lock",
        "node",
        "owner",
        "token",
        "holder",
        "lease",
        "waiting",
        "next");
  }

  private static void addNextWaiters(JsonObject lock) {
    JsonArray waiters = lock.getAsJsonArray("waiters");
    String next =
        waiters.asList().stream()
            .limit(WAITERS_SHOWN)
            .map(it -> holderOf(it.getAsJsonObject()).label())
            .collect(Collectors.joining(", "));
    lock.addProperty("next", waiters.size() > WAITERS_SHOWN ? next + ", ..." : next);
  }

  @Command(description = "Shows the process groups, or the members of one.")
  static int groups(
      @Mixin AdminConsole admin,
      @Mixin ListOptions options,
      @Parameters(paramLabel = "GROUP", arity = "0..1", description = "Show its members.")
          @Nullable String group,
      @Option(
              names = "--scope",
              paramLabel = "SCOPE",
              defaultValue = "default",
              description = "The scope of GROUP. Default: ${DEFAULT-VALUE}.")
          String scope) {
    return group == null
        ? admin.list("groups", "/groups", options, "scope", "group", "members", "local")
        : admin.list(
            "members", "/groups/" + segment(scope) + "/" + segment(group), options, "node", "pid");
  }

  @Command(description = "Shows the message types that 'call' and 'send' accept.")
  static int types(@Mixin AdminConsole admin, @Mixin ListOptions options) {
    var types = options.select(admin.client(), "/types");
    return admin.list("types", types, rows -> rows.forEach(it -> admin.print(it.getAsString())));
  }

  @Command(description = "Calls the process with a global name and prints its reply as JSON.")
  static int call(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "NAME", description = "The global name.") String name,
      @Parameters(paramLabel = "TYPE", description = "One of 'roster types'.") String type,
      @Mixin JsonArgument json,
      @Mixin CallFlags flags) {
    var path = "/names/%s/call?type=%s&%s".formatted(segment(name), segment(type), flags.query());
    var response =
        admin
            .client()
            .request(
                "POST", path, json.orElse("{}"), Duration.ofMillis(flags.timeoutMs).plusSeconds(5));
    var typed = response.getAsJsonObject().get("typedReply");
    var reply = JsonMessages.readable(response.getAsJsonObject(), "reply");
    if (!admin.isJson() && typed != null && !typed.equals(reply)) {
      admin.note("with the names of variants: " + typed);
    }
    return admin.print(response, _ -> reply.toString());
  }

  @Command(description = "Sends a message to the process with a global name. Expects no reply.")
  static int send(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "NAME", description = "The global name.") String name,
      @Parameters(paramLabel = "TYPE", description = "One of 'roster types'.") String type,
      @Mixin JsonArgument json) {
    var path = "/names/" + segment(name) + "/send?type=" + segment(type);
    return admin.print(
        admin.client().request("POST", path, json.orElse("{}"), TIMEOUT), _ -> "sent to " + name);
  }

  @Command(description = "Kills the process with a global name. A worker is then restarted.")
  static int kill(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "NAME", description = "The global name.") String name) {
    var response = admin.client().request("POST", "/names/" + segment(name) + "/kill", "", TIMEOUT);
    return admin.print(response, result -> "killed " + result.get("killed").getAsString());
  }

  @Command(
      description = {
        "Moves all workers of a node to other nodes.",
        "The node stays a member, but accepts no workers until 'undrain' or a restart.",
        "Workers that do not move in time are stopped and restarted elsewhere."
      })
  static int drain(@Mixin AdminConsole admin) {
    return admin.print(
        admin.client().request("POST", "/drain", "", Duration.ofMinutes(3)),
        report -> report.get("moved") + " workers moved, " + report.get("ended") + " ended");
  }

  @Command(
      description = {
        "Lets a drained node run workers again. Its share then moves back.",
        "Exits with 1 if the node is shutting down."
      })
  static int undrain(@Mixin AdminConsole admin) {
    return admin.post(
        "/undrain",
        "",
        result ->
            result.get("wasDrained").getAsBoolean()
                ? "the node accepts workers again"
                : "the node was not drained");
  }

  @Command(description = "Lets the cluster take writes again after 'roster export --freeze'.")
  static int unfreeze(@Mixin AdminConsole admin) {
    return admin.print(
        admin.client().request("DELETE", ExportCommand.FREEZE, "", ExportCommand.TIMEOUT),
        result ->
            result.get("wasFrozen").getAsBoolean()
                ? "the cluster takes writes again"
                : "the cluster was not frozen");
  }

  @Command(
      name = "finish-upgrade",
      description = {
        "Ends an upgrade, after which a cluster with voters cannot be rolled back.",
        "It raises the version of the voters' log. Without voters, it only checks the nodes' versions.",
        "Exits with 1 if an old node is up, or a voter is missing."
      })
  static int finishUpgrade(
      @Mixin AdminConsole admin,
      @Option(
              names = "--gone",
              paramLabel = "NODES",
              defaultValue = "",
              description =
                  "Dead nodes of an earlier version that will not return, separated by commas.")
          String gone) {
    return admin.post(
        "/finish-upgrade?gone=" + AdminClient.segment(gone), "", AdminCommands::describeUpgrade);
  }

  @Command(
      name = "declare-gone",
      description = {
        "Lets a cluster without voters go on after it has lost its majority.",
        "Run it once, on one side, and name all nodes that 'roster members' reports as missing.",
        "Warning: if any node runs outside this side, even a new one, a lock can have two holders and confirmed writes can be lost.",
        "Exits with 1 if the node does not see one of them as dead."
      })
  static int declareGone(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "NODE", arity = "1..*", description = "A node that has stopped.")
          List<String> nodes) {
    return admin.post(
        "/declare-gone?nodes=" + segment(String.join(",", nodes)),
        "",
        reply ->
            "the node has the majority; " + Json.read(reply, MajorityHealth.class).describeList());
  }

  private static String describeUpgrade(JsonObject reply) {
    return reply.has("version")
        ? "the cluster has version %s; nodes of earlier versions are refused"
            .formatted(reply.get("version"))
        : "all nodes are upgraded; without voters, there is nothing else to finish";
  }

  @Command(
      description = {
        "Prints the URL of the node's status page.",
        "Do not share it: it contains the node's token."
      })
  static int page(@Mixin AdminConsole admin) {
    var client = admin.client();
    client.get("/members"); // fails if the address or token is wrong
    return admin.print(admin.isJson() ? Json.line(Map.of("page", client.page())) : client.page());
  }
}
