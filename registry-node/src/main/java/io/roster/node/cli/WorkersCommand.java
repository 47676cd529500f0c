package io.roster.node.cli;

import static io.roster.node.cli.AdminClient.segment;

import io.roster.core.identity.ProcessName;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code roster workers}. */
@Command(
    name = "workers",
    description = "Shows the workers, where they run and their failures. Starts or stops one.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
final class WorkersCommand implements RosterCommand {

  @Mixin private AdminConsole admin;

  @Override
  public Integer call() {
    return admin.list(
        "/workers",
        "name",
        "type",
        "home",
        "node:runs on",
        "pid",
        "status",
        "failures",
        "lastFailure:last failure");
  }

  @Command(
      description = {
        "Starts a worker and waits until it runs.",
        "Exits with 1 if it already exists or does not start."
      })
  int start(
      @Mixin AdminConsole admin,
      @Parameters(
              paramLabel = "NAME",
              description = "The worker's name; TYPE/ID if the type has ids.")
          String name,
      @Parameters(paramLabel = "TYPE", description = "The alias of a worker type.") String type,
      @Parameters(
              paramLabel = "JSON",
              arity = "0..1",
              defaultValue = "",
              description = "The arguments of the type's factory.")
          String json) {
    return admin.post(
        path(name) + "?type=" + segment(type),
        json,
        result -> "started " + name + " on " + result.get("node").getAsString());
  }

  @Command(
      description = {
        "Stops a worker, deletes its state and waits until it has exited.",
        "Exits with 1 if there is no such worker."
      })
  int stop(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "NAME", description = "The worker's name.") String name) {
    var response = admin.client().request("DELETE", path(name), "", Duration.ofSeconds(30));
    return admin.print(response, _ -> "stopped " + name + " and deleted its state");
  }

  private static String path(String name) {
    return "/workers/" + segment(new ProcessName(name).value());
  }
}
