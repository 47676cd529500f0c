package io.roster.node.internal.metrics;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The database as one node sees it, for operators. The components are JSON keys.
 *
 * @param location without any password
 * @param problem why it does not answer, or empty
 * @param cutOff whether other nodes run the workers without this one
 * @param side the nodes that run the workers, sorted
 * @param outsiders members that are up, but have not been among those for a long time
 * @param ids the number of stored ids of each type
 * @param goneBack a loss of writes in the last hour, or empty
 */
public record StoreHealth(
    String location,
    String problem,
    boolean cutOff,
    List<String> side,
    List<String> outsiders,
    Map<String, Long> ids,
    List<String> warnings,
    String goneBack) {

  /** How long a loss of writes counts as a problem. */
  private static final Duration GONE_BACK_SHOWN = Duration.ofHours(1);

  /** Describes a recent loss of writes, or is empty. */
  public static String goneBack(Optional<Instant> found, Instant now) {
    return found
        .filter(it -> it.plus(GONE_BACK_SHOWN).isAfter(now))
        .map(
            it ->
                "the store has gone back and lost writes; all workers reloaded at "
                    + it.truncatedTo(ChronoUnit.SECONDS))
        .orElse("");
  }

  /** Describes the {@link #problem}. */
  public String outage() {
    return outage(location, problem);
  }

  public static String outage(String location, String problem) {
    String reason = problem.replace("store " + location + ": ", "");
    return "the store at %s cannot be reached: %s".formatted(location, reason);
  }
}
