package io.roster.node.internal.metrics;

import java.util.List;
import java.util.Map;

/**
 * The database as one node sees it, for operators. The components are JSON keys.
 *
 * @param location without any password
 * @param problem why it does not answer, or empty
 * @param cutOff whether other nodes run the workers without this one
 * @param side the nodes that run the workers, sorted
 * @param outsiders members that are up, but have not been among those for a long time
 * @param ids the number of stored ids of each type
 */
public record StoreHealth(
    String location,
    String problem,
    boolean cutOff,
    List<String> side,
    List<String> outsiders,
    Map<String, Long> ids,
    List<String> warnings) {

  /** Describes the {@link #problem}. */
  public String outage() {
    return outage(location, problem);
  }

  public static String outage(String location, String problem) {
    String reason = problem.replace("store " + location + ": ", "");
    return "the store at %s cannot be reached: %s".formatted(location, reason);
  }
}
