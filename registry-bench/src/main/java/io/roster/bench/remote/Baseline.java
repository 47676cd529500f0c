package io.roster.bench.remote;

import io.roster.bench.Effort;
import io.roster.bench.Peer;
import io.roster.bench.Work;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Measurements of this program that others are held against, by their keys. */
record Baseline(String title, Map<String, Work.Measurement> measurements) implements Peer {

  @Override
  public boolean isInstalled() {
    return true;
  }

  @Override
  public Map<String, Double> measure(Set<String> keys, Effort effort)
      throws IOException, InterruptedException {
    var figures = new HashMap<String, Double>();
    try {
      for (String key : keys) {
        figures.put(key, Objects.requireNonNull(measurements.get(key)).measure(effort));
      }
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      throw new IOException(e);
    }
    return figures;
  }
}
