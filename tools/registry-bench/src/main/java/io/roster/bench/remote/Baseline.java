package io.roster.bench.remote;

import io.roster.bench.Effort;
import io.roster.bench.Peer;
import io.roster.bench.Rounds;
import io.roster.bench.Workload;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Uses measurements from this JVM as the peer. */
public record Baseline(String title, Map<String, Workload.Measurement> measurements)
    implements Peer {

  @Override
  public Map<String, Rounds> measure(Set<String> keys, Effort effort) throws Exception {
    var figures = new HashMap<String, Rounds>();

    for (String key : keys) {
      figures.put(key, Objects.requireNonNull(measurements.get(key)).measure(effort));
    }

    return figures;
  }
}
