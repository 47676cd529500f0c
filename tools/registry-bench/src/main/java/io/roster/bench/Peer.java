package io.roster.bench;

import java.util.Map;
import java.util.Set;

/** Another system that runs the same workloads. */
public interface Peer {

  String title();

  default boolean isInstalled() {
    return true;
  }

  /** Why it does not run if it is not installed. Follows the title in a message. */
  default String absence() {
    return "is not installed";
  }

  /** Runs the workloads with these keys and returns the results by key. */
  Map<String, Rounds> measure(Set<String> keys, Effort effort) throws Exception;
}
