package io.roster.bench.pekko;

import io.roster.bench.Effort;
import io.roster.bench.Peer;
import io.roster.bench.Program;
import io.roster.bench.Rounds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the workloads on Pekko. */
public enum PekkoPeer implements Peer {
  /** Actors of one JVM. */
  PEKKO(PekkoProgram.class),
  /** Actors of two JVMs, over Artery's TCP. */
  PEKKO_NODES(PekkoNodes.class);

  private final Class<?> program;

  PekkoPeer(Class<?> program) {
    this.program = program;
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
    return Program.runJava(program, List.of("--sun-misc-unsafe-memory-access=allow"), arguments);
  }
}
