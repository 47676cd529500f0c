package io.roster.testkit.command;

import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.workers.BankDrill;
import io.roster.testkit.drill.workers.StoreChoice;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code roster drill bank}. */
@Command(
    name = "bank",
    description = {
      "Injects faults into nodes while clients and standing orders move money between 1,000"
          + " accounts, then counts it.",
      "Exit code 0 only if every call, reliable send and tick of a durable timer was applied"
          + " exactly once, no refused call was applied, and the cluster recovered from every"
          + " fault. Reply times do not count. A call that may have run may be applied once or not at all.",
      "split, link and store-cut need"
          + " Linux network namespaces: root, or a user who may create namespaces."
    })
public final class BankDrillCommand implements RosterCommand {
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
          var verdict = BankDrill.run(options, ipv6.isOn(), logs, runner::progress);
          out.println(verdict.summary());
          verdict.complaints().forEach(complaint -> out.println("complaint: " + complaint));
          return new DrillRunner.Result(verdict.isPass(), verdict.toJson().toString());
        });
  }
}
