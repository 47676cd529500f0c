package io.roster.testkit.command;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.workers.StoreChoice;
import io.roster.testkit.drill.workers.WorkerDrill;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code roster drill workers}. */
@Command(
    name = "workers",
    description = {
      "Injects faults into nodes while clients write to workers and read them, then checks the history.",
      "Exit code 0 only if every acknowledged write is present, once and in order, no read was"
          + " stale, no refused call has run, every worker runs once, and no reply took too long:"
          + " 1.5 s after a kill, 3 s after a pause or a split, 5 s after a store-cut, 1 s after a"
          + " node joined or left. During a rolling restart, no call may fail.",
      "With voters, or in memory without a merge, a worker may take 4.5 s longer after a failure."
          + " In memory, one with a merge may have stale reads after split and link.",
      "split, link and store-cut need Linux network namespaces: root, or a user who may create"
          + " namespaces."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class WorkerDrillCommand implements RosterCommand {

  /** With longer pauses, a short outage could pass between two writes. */
  private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

  @Mixin private final DrillRunner runner = new DrillRunner();
  @Mixin private final Ipv6Option ipv6 = new Ipv6Option();
  @Mixin private final FaultArguments arguments = new FaultArguments();

  @Option(
      names = "--write-every",
      defaultValue = "200ms",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "How long each client waits between its writes to one worker, up to 2s. A longer time"
              + " lowers the load, for a machine that the drill keeps busy. Default: ${DEFAULT-VALUE}.")
  private Duration pause;

  @Override
  public Integer call() throws InterruptedException, IOException {
    checkArgument(
        pause.isPositive() && pause.compareTo(PAUSE_MAX) <= 0,
        "--write-every: expected 1ms to 2s, got: %sms",
        pause.toMillis());
    var options = arguments.options(StoreChoice::possibleFaults);
    if (options.needsNetwork() || ipv6.isOn()) {
      runner.requireNamespaces();
    }
    return runner.run(
        (logs, out) -> {
          runner.progress("seed " + options.seed());
          var verdict = WorkerDrill.run(options, pause, ipv6.isOn(), logs, runner::progress);
          out.print(verdict.table().text());
          out.println(verdict.summary());
          verdict.complaints().forEach(complaint -> out.println("complaint: " + complaint));
          return new DrillRunner.Result(verdict.isPass(), verdict.toJson().toString());
        });
  }
}
