package io.roster.bench;

import io.roster.testkit.internal.SearchPath;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Another system that runs the same workloads.
 *
 * @param absence why it does not run, or null if it does. Follows the title in a message
 * @param isLate whether it runs after the last group of a suite
 */
public record Peer(String title, @Nullable String absence, boolean isLate, Run run) {

  /** Measures at least the workloads with these keys, and returns the results by key. */
  public interface Run {
    Map<String, Rounds> measure(Set<String> keys, Effort effort) throws Exception;
  }

  public static Peer of(String title, Run run) {
    return new Peer(title, null, false, run);
  }

  /** A peer with a separate measurement for each key. */
  public static Peer ofEach(String title, Map<String, Workload.Measurement> measurements) {
    return of(
        title,
        (keys, effort) -> {
          var figures = new HashMap<String, Rounds>();
          for (String key : keys) {
            figures.put(key, Objects.requireNonNull(measurements.get(key)).measure(effort));
          }
          return figures;
        });
  }

  /** Leaves the peer out unless {@code canRun}. The first reason stays. */
  public Peer onlyIf(boolean canRun, String reason) {
    return canRun || absence != null ? this : new Peer(title, reason, isLate, run);
  }

  public Peer needing(String... programs) {
    return onlyIf(SearchPath.has(programs), "is not installed");
  }

  /** Gives the peer the machine to itself: it runs last, when {@code stop} has ended Roster. */
  public Peer late(Effort.Body stop) {
    Run alone =
        (keys, effort) -> {
          stop.run();
          return run.measure(keys, effort);
        };
    return new Peer(title, absence, true, alone);
  }
}
