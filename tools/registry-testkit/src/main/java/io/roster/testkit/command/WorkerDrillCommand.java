package io.roster.testkit.command;

import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.workers.StoreChoice;
import io.roster.testkit.drill.workers.WorkerDrill;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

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
public final class WorkerDrillCommand implements RosterCommand {

  @Mixin private final DrillRunner runner = new DrillRunner();
  @Mixin private final Ipv6Option ipv6 = new Ipv6Option();
  @Mixin private final FaultArguments arguments = new FaultArguments();

  @Override
  public Integer call() throws InterruptedException, IOException {
    var options = arguments.options(StoreChoice::possibleFaults);
    if (options.needsNetwork() || ipv6.isOn()) {
      runner.requireNamespaces();
    }
    return runner.run(
        (logs, out) -> {
          runner.progress("seed " + options.seed());
          var verdict = WorkerDrill.run(options, ipv6.isOn(), logs, runner::progress);
          out.print(verdict.table().text());
          out.println(verdict.summary());
          verdict.complaints().forEach(complaint -> out.println("complaint: " + complaint));
          return new DrillRunner.Result(verdict.isPass(), verdict.toJson().toString());
        });
  }
}
