package io.roster.node.cli.internal.workers;

import static io.roster.node.cli.internal.console.AdminClient.segment;

import io.roster.core.identity.ProcessName;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.console.JsonArgument;
import io.roster.node.cli.internal.console.ListOptions;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code roster workers}: lists, inspects and controls workers. */
@Command(
    name = "workers",
    subcommands = FillViewCommand.class,
    description =
        "Lists the workers, where they run and their failures. Shows, starts or stops one.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class WorkersCommand implements RosterCommand {

  @Mixin private AdminConsole admin;
  @Mixin private ListOptions options;

  @Override
  public Integer call() {
    return admin.list(
        "workers",
        "/workers",
        options,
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
        "Prints the stored state, timers and messages of a worker without starting it.",
        "Exits with 1 if there is no such worker."
      })
  int show(
      @Mixin AdminConsole admin,
      @Parameters(
              paramLabel = "NAME",
              description = "The worker's name; TYPE/ID if the type has ids.")
          String name) {
    var worker = admin.client().get(path(name));
    return admin.show(worker.getAsJsonObject(), new WorkerText(admin.out())::printWorker);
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
      @Mixin JsonArgument json) {
    return admin.post(
        path(name) + "?type=" + segment(type),
        json.orElse(""),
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

  @Command(
      name = "accept-loss",
      description = {
        "Lets the workers whose states the memory store has lost start empty.",
        "States that may be outdated continue as they are.",
        "Do not use it during a split: the states may be on the other side."
      })
  int acceptLoss(@Mixin AdminConsole admin) {
    return admin.post(
        "/accept-loss",
        "",
        lost ->
            "accepted: %s %% of the ids without a copy; states lost when all nodes stopped: %s"
                .formatted(lost.get("lostPercent"), lost.get("lostAtStop")));
  }

  private static String path(String name) {
    return "/workers/" + segment(new ProcessName(name).value());
  }
}
