package io.roster.testkit.command;

import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.testkit.drill.intruder.IntruderDrill;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code roster drill intruder}. */
@Command(
    name = "intruder",
    description = {
      "Starts three nodes and attacks every port of one of them while clients call: without"
          + " credentials, with wrong ones, with recorded and malformed bytes, with 1,000 idle"
          + " connections, as a foreign Hazelcast member and as a web page.",
      "Exit code 0 only if every attack was refused, no call failed and no heap grew by 16 MB. Needs a JDK."
    })
public final class IntruderDrillCommand implements RosterCommand {

  @Mixin private final DrillRunner runner = new DrillRunner();

  @Option(
      names = "--unencrypted",
      description = "Give the nodes no certificates: only secrets protect them.")
  private boolean unencrypted;

  @Override
  public Integer call() throws InterruptedException, IOException {
    var java = Path.of(System.getProperty("java.home"));
    if (!Files.isExecutable(java.resolve("bin/jcmd"))) {
      throw CommandFailure.failed(
          "drill intruder: expected a JDK, whose jcmd measures the heaps, got: a JRE at " + java);
    }
    return runner.run(
        (logs, out) -> {
          var verdict =
              IntruderDrill.run(logs, !unencrypted, runner.isJson() ? _ -> {} : runner::progress);
          verdict.complaints().forEach(out::println);
          out.println(verdict.summary());
          return new DrillRunner.Result(verdict.isPass(), verdict.toJson().toString());
        });
  }
}
