package io.roster.bench.pekko;

import io.roster.bench.Effort;
import io.roster.bench.JvmKind;
import io.roster.bench.Peer;
import io.roster.bench.Program;
import io.roster.bench.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the workloads on Pekko. */
public final class PekkoPeer implements Peer {
  /** Actors of one JVM. */
  public static final PekkoPeer PEKKO = new PekkoPeer(PekkoProgram.class, List.of(), Duration.ZERO);

  static final String WARM_UP = "roster.bench.warmUp";

  private final Class<?> program;
  private final List<String> jvmOptions;
  private final Duration warmUp;

  private PekkoPeer(Class<?> program, List<String> jvmOptions, Duration warmUp) {
    this.program = program;
    this.jvmOptions = jvmOptions;
    this.warmUp = warmUp;
  }

  /** Actors of two JVMs, over Artery's TCP. {@code warmUp} is that of the calls. */
  public static PekkoPeer nodes(Duration warmUp) {
    return new PekkoPeer(PekkoNodes.class, JvmKind.PLAIN.withHeap(1_024), warmUp);
  }

  @Override
  public String title() {
    return "Pekko";
  }

  @Override
  public Map<String, Rounds> measure(Set<String> keys, Effort effort)
      throws IOException, InterruptedException {
    var arguments = new ArrayList<String>();
    arguments.add(effort.name());
    arguments.addAll(keys);
    var flags = new ArrayList<>(jvmOptions);
    flags.add("--sun-misc-unsafe-memory-access=allow");
    flags.add("-D" + WARM_UP + "=" + warmUp);
    flags.add(
        "-Droster.node.options=" + System.getProperty("roster.node.options", "")); // for its child
    return Program.runJava(program, flags, arguments);
  }
}
