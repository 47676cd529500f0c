package io.roster.node.fleet.internal.host.storage;

import java.util.Locale;
import java.util.Map;

/**
 * How the store in the nodes' memory is doing.
 *
 * @param fill the share of its limit that is used; from 1 on, new ids and growth are refused
 * @param bytes the size of one copy of all states
 * @param ids the number of stored ids of each type
 * @param lostPercent the share of all ids whose copies are gone, or beyond a split
 * @param lostAtStop how many states a restarted node remembers that the store lacks
 * @param kept how many states a split has set aside
 * @param isUsed see {@link StoreUse}
 */
public record MemoryStatus(
    double fill,
    long bytes,
    Map<String, Long> ids,
    int lostPercent,
    long lostAtStop,
    long kept,
    boolean isUsed) {

  /** What to do about {@link #missing} states. */
  public static final String REMEDY =
      "if other nodes still run, restore the connection to them. Otherwise the states are lost:"
          + " import a backup if there is one, and run 'roster workers accept-loss'";

  /** A node cannot tell whether the nodes that had them have stopped, or are out of reach. */
  public static String missing(long states) {
    return String.format(
        Locale.ROOT,
        states == 1 ? "%,d state is%s" : "%,d states are%s",
        states,
        " missing from the memory store since a restart");
  }
}
