package io.roster.bench.local;

import io.roster.bench.Group;
import io.roster.bench.Program;
import io.roster.bench.Threshold;
import io.roster.bench.Unit;
import io.roster.bench.Workload;
import io.roster.bench.beam.BeamPeer;
import java.util.List;
import java.util.Objects;

/** The memory and start time of idle processes. */
public final class FootprintWorkloads {

  private static final int IDLE = 500_000;
  private static final int MILLION = 1_000_000;
  private static final int COUNT_MIN = 10_000;

  /** A heap that holds a million processes without growing while they start. */
  private static final List<String> FLAGS =
      List.of("-XX:+UseCompactObjectHeaders", "-Xms4g", "-Xmx4g");

  private FootprintWorkloads() {}

  public static Group group() {
    return Group.of(
        "footprint",
        work("idle server", Unit.BYTES, "server_bytes", IDLE, 400),
        work("idle plain process", Unit.BYTES, "process_bytes", IDLE, 1_000),
        work("a million servers started", Unit.SECONDS, "million_servers", MILLION, 2));
  }

  /** Each round has its own JVM, because JIT compilation differs between runs. */
  private static Workload work(String title, Unit unit, String key, int full, double atMost) {
    return Workload.of(
            title,
            unit,
            effort -> effort.repeatSlow(() -> probe(key, effort.count(full, COUNT_MIN))))
        .versus(BeamPeer.ERLANG, key, new Threshold.AtMost(atMost));
  }

  private static double probe(String key, int count) throws Exception {
    var results = Program.runJava(FootprintProbe.class, FLAGS, List.of(key, String.valueOf(count)));
    return Objects.requireNonNull(results.get(key), key).median();
  }
}
