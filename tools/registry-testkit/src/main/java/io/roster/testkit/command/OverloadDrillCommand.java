package io.roster.testkit.command;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.internal.stress.Burst;
import io.roster.testkit.drill.internal.stress.BurstDrill;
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
      "The cost is time and, with --store postgres, log bytes. In the load stalled, drops can hide a loss.",
      "Then a noisy neighbour sends bursts to three nodes of 256 MB. A bystander must keep its"
          + " lease, lock, links and connection, and get each reply within 1 s."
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
              + " Default: all that are possible with the store, unless --bursts or --quorum is given.")
  private @Nullable List<Overload> loads;

  @Option(
      names = "--bursts",
      paramLabel = "BURST",
      split = ",",
      description =
          "replies: large ones over a link; reasons: long exit reasons; client: large replies to"
              + " one; records: many small ones in a message; bodies: large ones on the admin port;"
              + " members: lists of a large group; pages: of long admin lists; watches: unread ones"
              + " over HTTP; exits: of many named processes; standby: many such children."
              + " Default: all, unless --loads is given.")
  private @Nullable List<Burst> bursts;

  @Option(
      names = "--quorum",
      paramLabel = "N",
      description = "Run the bursts with a quorum. The first N nodes are the voters: 1 or 3.")
  private int voters;

  @Override
  public Integer call() throws InterruptedException, IOException {
    var choice = store.choice();
    checkArgument(loads == null || voters == 0, "--quorum is for --bursts, and not for --loads");
    var neighbour = new BurstDrill(chosen(bursts, loads == null, Burst.values()), voters);
    Set<Overload> chosen =
        new LinkedHashSet<>(chosen(loads, bursts == null && voters == 0, Overload.values()));
    if (chosen.removeIf(load -> !load.isPossible(choice)) && loads != null) {
      throw new IllegalArgumentException(
          "the load outage needs --store postgres, or a PostgreSQL URL with one host and without"
              + " sslmode=verify-full");
    }
    checkArgument(!chosen.isEmpty() || !neighbour.bursts().isEmpty(), "expected a load, got: none");
    return runner.run(
        (logs, out) -> {
          var verdict = OverloadDrill.run(choice, chosen, logs, runner::progress);
          var noise = neighbour.run(logs, runner::progress);
          verdict.add(noise);
          out.print(noise.table());
          verdict.complaints().forEach(complaint -> out.println("complaint: " + complaint));
          return new DrillRunner.Result(verdict.isPass(), verdict.toJson().toString());
        });
  }

  private static <T> List<T> chosen(@Nullable List<T> given, boolean isAllByDefault, T[] all) {
    return given != null ? given : isAllByDefault ? List.of(all) : List.of();
  }
}
