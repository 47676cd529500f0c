package io.roster.node.internal.metrics;

import io.roster.node.fleet.internal.host.storage.MemoryStatus;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * What the store holds, for operators. The components are JSON keys. With a database, all but
 * {@code ids} and {@code kept} are zero.
 *
 * @param ids the number of stored ids of each type
 * @param kept how many states are set aside for an operator
 * @param fill the share of the memory store's limit that is used
 * @param bytes the size of one copy of all states
 * @param lostPercent the share of all ids without a reachable copy
 * @param lostAtStop how many states a restarted node remembers that the store lacks
 */
public record StoredStates(
    Map<String, Long> ids, long kept, double fill, long bytes, int lostPercent, long lostAtStop) {

  public static final StoredStates NONE = inDatabase(Map.of(), 0);

  /** The alert {@code RosterMemoryStoreFilling} has the same threshold. */
  private static final double FILL_WARNING = 0.8;

  private static final String ACCEPT = "'roster workers accept-loss'";

  public static StoredStates inDatabase(Map<String, Long> ids, long kept) {
    return new StoredStates(ids, kept, 0, 0, 0, 0);
  }

  public boolean isFull() {
    return fill >= 1;
  }

  /** Rounds down, so that 100 means full. */
  public int fillPercent() {
    return (int) (fill * 100);
  }

  public Optional<String> fillProblem() {
    String state = isFull() ? "full, and refuses new ids and growth" : fillPercent() + " % full";
    return when(
        fill >= FILL_WARNING,
        "the memory store is " + state + ": delete workers, or add heap or nodes");
  }

  public Optional<String> lostProblem() {
    return when(
        lostPercent > 0,
        lostPercent
            + " % of the ids have no reachable copy: heal the split if there is one, or run "
            + ACCEPT);
  }

  public Optional<String> lostAtStopProblem() {
    return when(lostAtStop > 0, MemoryStatus.missing(lostAtStop) + ": " + MemoryStatus.REMEDY);
  }

  public Optional<String> keptProblem() {
    return when(
        kept > 0,
        states(kept, "is", "are") + " set aside: read or discard with 'roster conflicts'");
  }

  private static String states(long count, String singular, String plural) {
    return count == 1
        ? "1 state " + singular
        : String.format(Locale.ROOT, "%,d states %s", count, plural);
  }

  private static Optional<String> when(boolean applies, String text) {
    return applies ? Optional.of(text) : Optional.empty();
  }
}
