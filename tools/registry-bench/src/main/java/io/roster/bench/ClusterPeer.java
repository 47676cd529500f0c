package io.roster.bench;

import io.roster.testkit.internal.SearchPath;
import java.util.Map;
import java.util.Set;

/**
 * A peer that measures all its workloads in one run.
 *
 * @param isInstalled false if it lacks a program
 */
public record ClusterPeer(String title, boolean isInstalled, Run run) implements Peer {

  /** Starts the servers, measures at least the workloads with these keys, and stops them. */
  public interface Run {
    Map<String, Rounds> measure(Set<String> keys) throws Exception;
  }

  /** A peer on the class path. */
  public static Peer of(String title, Run run) {
    return new ClusterPeer(title, true, run);
  }

  public static Peer etcd(Run run) {
    return new ClusterPeer("etcd", SearchPath.has("etcd"), run);
  }

  @Override
  public Map<String, Rounds> measure(Set<String> keys, Effort effort) throws Exception {
    return run.measure(keys);
  }
}
