package io.roster.testkit.command;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.workers.Overload;
import io.roster.testkit.drill.workers.OverloadDrill;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code roster drill overload}. */
@Command(
    name = "overload",
    description = {
      "Overloads two nodes of 256 MB in several ways, beside a bystander.",
      "Exit code 0 only if no node died, every message was handled or counted as refused, no call of"
          + " the bystander failed or took over 5 s, and these goals for speed were met:",
      "keys: with 100,000 keys or 10,000 timers, calls cost at most 3 times as much as with ten keys.",
      "outbox: 30,000 sends of one handler cost at most 15 times as much as 3,000.",
      "calls: at 2 and 10 times a worker's capacity, replies reach 0.9 of that capacity.",
      "neighbour: the median time of a small worker grows at most 5 times.",
      "The cost is time and, with --store postgres, log bytes. In the load stalled, drops can hide a loss."
    })
public final class OverloadDrillCommand implements RosterCommand {
  @Mixin private final DrillRunner runner = new DrillRunner();
  @Mixin private final StoreOption store = new StoreOption();

  @Option(
      names = "--loads",
      paramLabel = "LOAD",
      split = ",",
      description =
          "keys: many keys and timers; outbox: many small sends; calls: more than a worker can"
              + " handle; neighbour: a state of 4 MB; casts: large ones to a slow worker;"
              + " subscriber: a slow one; stalled: clients that stop reading;"
              + " outage: casts while PostgreSQL is away; leave: with casts waiting;"
              + " sends: 60 MB of reliable sends to a slow worker; backlog: 600 MB."
              + " Default: all that are possible with the store.")
  private @Nullable List<Overload> loads;

  @Override
  public Integer call() throws InterruptedException, IOException {
    var choice = store.choice();
    Set<Overload> chosen = new LinkedHashSet<>(loads == null ? List.of(Overload.values()) : loads);
    if (chosen.removeIf(load -> !load.isPossible(choice)) && loads != null) {
      throw new IllegalArgumentException(
          "the load outage needs --store postgres, or a PostgreSQL URL with one host and without"
              + " sslmode=verify-full");
    }
    checkArgument(!chosen.isEmpty(), "expected a load, got: none");
    return runner.run(
        (logs, out) -> {
          var verdict = OverloadDrill.run(choice, chosen, logs, runner::progress);
          verdict.complaints().forEach(complaint -> out.println("complaint: " + complaint));
          return new DrillRunner.Result(verdict.isPass(), verdict.toJson().toString());
        });
  }
}
