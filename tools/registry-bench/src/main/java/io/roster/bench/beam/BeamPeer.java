package io.roster.bench.beam;

import io.roster.bench.Effort;
import io.roster.bench.Peer;
import io.roster.bench.Program;
import io.roster.bench.ResultLines;
import io.roster.bench.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the workloads on Erlang and Elixir, with default flags and a higher process limit. */
public final class BeamPeer {
  /** One VM. */
  public static final Peer ERLANG = erlang(List.of());

  /** Three VMs. */
  public static final Peer ERLANG_NODES = erlang(List.of("-sname", nodeName()));

  /** Registry, DynamicSupervisor and Task. */
  public static final Peer ELIXIR = Peer.of("BEAM", BeamPeer::runElixir).needing("erl", "elixir");

  private static final String ERLANG_MODULE = "roster_peer";
  private static final String ERLANG_PROGRAM = ERLANG_MODULE + ".erl";
  private static final String ELIXIR_PROGRAM = "roster_peer.exs";
  private static final String PROCESSES_MAX = "+P 5000000";
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private BeamPeer() {}

  private static Peer erlang(List<String> options) {
    return Peer.of("BEAM", (keys, effort) -> runErlang(keys, effort, options))
        .needing("erl", "erlc");
  }

  private static Map<String, Rounds> runErlang(
      Set<String> keys, Effort effort, List<String> options)
      throws IOException, InterruptedException {
    String call =
        "%s:main(%d, [%s]), halt()."
            .formatted(ERLANG_MODULE, effort.divisor(), String.join(", ", keys));
    var command = new ArrayList<String>();
    command.addAll(List.of("erl", "+P", "5000000", "-noshell", "-pa", "."));
    command.addAll(options);
    command.addAll(List.of("-eval", call));
    try (var program = new Program()) {
      program.copy(BeamPeer.class, ERLANG_PROGRAM);
      var _ = program.run(TIMEOUT, List.of("erlc", ERLANG_PROGRAM));
      return ResultLines.parse(program.run(TIMEOUT, command));
    }
  }

  private static Map<String, Rounds> runElixir(Set<String> keys, Effort effort)
      throws IOException, InterruptedException {
    var command = new ArrayList<String>();
    command.addAll(List.of("elixir", "--erl", PROCESSES_MAX, ELIXIR_PROGRAM));
    command.add(String.valueOf(effort.divisor()));
    command.addAll(keys);
    try (var program = new Program()) {
      program.copy(BeamPeer.class, ELIXIR_PROGRAM);
      return ResultLines.parse(program.run(TIMEOUT, command));
    }
  }

  private static String nodeName() {
    return ERLANG_MODULE + "_" + ProcessHandle.current().pid() + "@localhost";
  }
}
