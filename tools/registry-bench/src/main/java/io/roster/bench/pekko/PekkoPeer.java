package io.roster.bench.pekko;

import io.roster.bench.JvmKind;
import io.roster.bench.Peer;
import io.roster.bench.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs the workloads on Pekko. */
public final class PekkoPeer {
  /** Actors of one JVM. */
  public static final Peer PEKKO = of(PekkoProgram.class, List.of(), Duration.ZERO);

  static final String WARM_UP = "roster.bench.warmUp";

  private PekkoPeer() {}

  /** Actors of two JVMs, over Artery's TCP. {@code warmUp} is that of the calls. */
  public static Peer nodes(Duration warmUp) {
    return of(PekkoNodes.class, JvmKind.PLAIN.withHeap(1_024), warmUp);
  }

  private static Peer of(Class<?> program, List<String> jvmOptions, Duration warmUp) {
    var flags = new ArrayList<>(jvmOptions);
    flags.add("--sun-misc-unsafe-memory-access=allow");
    flags.add("-D" + WARM_UP + "=" + warmUp);
    flags.add(
        "-Droster.node.options=" + System.getProperty("roster.node.options", "")); // for its child
    return Peer.of(
        "Pekko",
        (keys, effort) -> {
          var arguments = new ArrayList<String>();
          arguments.add(effort.name());
          arguments.addAll(keys);
          return Program.runJava(program, flags, arguments);
        });
  }
}
