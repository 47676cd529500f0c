package io.roster.node.cli.internal.registry;

import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.console.JsonArgument;
import io.roster.node.cli.internal.console.ListOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code roster topics}: lists topics and publishes to them. */
@Command(
    name = "topics",
    description = "Shows the topics with subscribers on the node, or publishes to one.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class TopicsCommand implements RosterCommand {

  @Mixin private AdminConsole admin;
  @Mixin private ListOptions options;

  @Override
  public Integer call() {
    return admin.list("topics", "/topics", options, "topic", "subscribers");
  }

  @Command(description = "Sends a message to the subscribers on all nodes.")
  int publish(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "TOPIC", description = "The topic.") String topic,
      @Parameters(paramLabel = "TYPE", description = "One of 'roster types'.") String type,
      @Mixin JsonArgument json) {
    return admin.post(
        "/topics/" + AdminClient.segment(topic) + "?type=" + AdminClient.segment(type),
        json.orElse("{}"),
        _ -> "published to " + topic);
  }
}
