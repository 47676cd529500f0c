package io.roster.node.cli.internal.operate;

import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.console.JsonArgument;
import io.roster.node.cli.internal.console.ListOptions;
import io.roster.node.common.internal.json.JsonMessages;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code roster rpc}: calls a function that a node exports. */
@Command(
    name = "rpc",
    description = "Shows the functions that the node's modules registered, or calls one.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class RpcCommand implements RosterCommand {

  @Mixin private AdminConsole admin;
  @Mixin private ListOptions options;

  @Override
  public Integer call() {
    return admin.list("functions", "/functions", options, "function", "argument", "result");
  }

  @Command(
      name = "types",
      description = "Shows the process types that other nodes can start on this one.")
  int types(@Mixin AdminConsole admin, @Mixin ListOptions options) {
    return admin.list("types", "/process-types", options, "type", "argument");
  }

  @Command(name = "call", description = "Runs a function on a node and prints its result as JSON.")
  int run(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "NODE", description = "The node's name.") String node,
      @Parameters(paramLabel = "FUNCTION", description = "The function's name.") String function,
      @Mixin JsonArgument json,
      @Mixin CallFlags flags) {
    return admin.post(
        "/nodes/%s/functions/%s?%s"
            .formatted(AdminClient.segment(node), AdminClient.segment(function), flags.query()),
        json.orElse("{}"),
        answer -> JsonMessages.readable(answer, "result").toString());
  }
}
