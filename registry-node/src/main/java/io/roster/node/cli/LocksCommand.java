package io.roster.node.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code roster locks}. */
@Command(name = "locks", description = "Shows the locks that are held, with their fencing tokens.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class LocksCommand implements RosterCommand {

  @Mixin private Listing listing;

  @Override
  public Integer call() {
    return listing.print("/locks", "lock", "node", "owner", "token");
  }
}
