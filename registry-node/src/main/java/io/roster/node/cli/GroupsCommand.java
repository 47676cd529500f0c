package io.roster.node.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code roster groups}. */
@Command(name = "groups", description = "Shows the process groups, or the members of one.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class GroupsCommand implements RosterCommand {

  @Mixin private Listing listing;

  @Parameters(paramLabel = "GROUP", arity = "0..1", description = "Show its members.")
  private @Nullable String group;

  @Option(
      names = "--scope",
      paramLabel = "SCOPE",
      defaultValue = "default",
      description = "The scope of GROUP. Default: ${DEFAULT-VALUE}.")
  private String scope;

  @Override
  public Integer call() {
    if (group != null) {
      return listing.print(
          "/groups/" + AdminClient.segment(scope) + "/" + AdminClient.segment(group),
          "node",
          "pid");
    }
    return listing.print("/groups", "scope", "group", "members", "local");
  }
}
