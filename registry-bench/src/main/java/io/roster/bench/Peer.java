package io.roster.bench;

import java.util.Map;
import java.util.Set;

/** Another system that runs the same workloads. */
public interface Peer {

  String title();

  default boolean isInstalled() {
    return true;
  }

  /** Runs the workloads with these keys and returns the results by key. */
  Map<String, Double> measure(Set<String> keys, Effort effort) throws Exception;
}
