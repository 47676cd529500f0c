package io.roster.bench.command;

import com.google.common.collect.Maps;
import io.roster.bench.BenchOptions;
import io.roster.bench.Effort;
import io.roster.bench.Suite;
import io.roster.bench.growth.GrowthCommand;
import io.roster.bench.local.FootprintWorkloads;
import io.roster.bench.local.MessageWorkloads;
import io.roster.bench.local.RegistryWorkloads;
import io.roster.bench.local.SupervisionWorkloads;
import io.roster.bench.names.NamesBench;
import io.roster.bench.remote.RemoteWorkloads;
import io.roster.bench.scale.ScaleCommand;
import io.roster.bench.scale.SplitBench;
import io.roster.bench.store.StoreBench;
import io.roster.bench.stress.StressWorkloads;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code roster bench} and its suites. */
@Command(
    name = "bench",
    description = "Runs benchmarks and compares Roster with other systems.",
    subcommands = {GrowthCommand.class, ScaleCommand.class})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class BenchCommand implements RosterCommand {
  private static final String EXIT_CODES =
      "%nExit codes: 0 success; 1 a measurement failed, or --check found a missed goal;"
          + " 2 invalid arguments.";

  private static final Map<String, String> ROWS_OF_JMH =
      Map.of(
          "callRoundTrip",
          "call 1→1",
          "cast",
          "cast 1→1",
          "mailboxHandOver",
          "plain send",
          "registryLookup",
          "registry lookup",
          "spawnAndExit",
          "spawn and exit");

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    throw new ParameterException(
        spec.commandLine(),
        "expected a suite: local, remote, names, workers, growth, scale or split");
  }

  @Command(description = "Processes on one node.", footer = EXIT_CODES)
  int local(@Mixin BenchOptions options) throws Exception {
    var groups =
        List.of(
            MessageWorkloads.group(),
            FootprintWorkloads.group(),
            RegistryWorkloads.group(),
            SupervisionWorkloads.group(),
            StressWorkloads.group());
    return options.run(new Suite("local", groups), spec);
  }

  @Command(description = "Three nodes on this machine, one JVM each.", footer = EXIT_CODES)
  int remote(
      @Mixin BenchOptions options,
      @Option(
              names = "--warm-up",
              paramLabel = "SECONDS",
              description =
                  "The warm-up of the calls from 100 clients, also on Pekko. Default: 60.")
          @Nullable Integer warmUp)
      throws Exception {
    int seconds = Objects.requireNonNullElse(warmUp, options.effort() == Effort.QUICK ? 0 : 60);
    var time = Duration.ofSeconds(BenchOptions.within("--warm-up", seconds, 0, 300));
    try (var plain = new RemoteWorkloads(/* isEncrypted= */ false)) {
      return options.run(new Suite("remote", plain.groups(time)), spec);
    }
  }

  @Command(
      description =
          "Global names on three nodes, compared with etcd, ZooKeeper, Erlang and Hazelcast.",
      footer = {
        "%nGroups: start, light, rest, locks, resident, discovery, quorum, bytes, bytes-quorum,"
            + " leases, tls, single, many, race, http, visible, lists, heap, growth, lookup, kill,"
            + " join, heal.",
        EXIT_CODES
      })
  int names(@Mixin BenchOptions options, @Mixin NamesBench names) throws Exception {
    return names.run(options, spec);
  }

  @Command(
      description =
          "Workers on three nodes: in memory, or with --store in a database,"
              + " compared with Pekko and bare PostgreSQL.",
      footer = EXIT_CODES)
  int workers(@Mixin BenchOptions options, @Mixin StoreBench store) throws Exception {
    return store.run(options, spec);
  }

  @Command(
      description =
          "Many nodes in two JVMs: a start, a split, a heal and a rolling restart. Fails unless"
              + " each name keeps one owner. Needs Linux and network namespaces.",
      footer = {"%nGroups: voters, plain.", EXIT_CODES})
  int split(@Mixin BenchOptions options, @Mixin SplitBench split) throws Exception {
    return split.run(options, spec);
  }

  @Command(
      hidden = true,
      description = "Deprecated: use bench local. Runs its rows for single operations.")
  int jmh(
      @Option(
              names = "--only",
              paramLabel = "WORD",
              defaultValue = "",
              description = "Run only the benchmarks whose name contains WORD.")
          String only)
      throws Exception {
    BenchOptions.progress(spec).accept("jmh is deprecated: use bench local");
    var rows = Maps.filterKeys(ROWS_OF_JMH, name -> name.contains(only)).values();
    if (rows.isEmpty()) {
      throw CommandFailure.usage("expected a part of a benchmark's name, got: " + only);
    }
    String[] arguments = rows.stream().map(row -> "--only=" + row).toArray(String[]::new);
    return local(CommandLine.populateCommand(new BenchOptions(), arguments));
  }
}
