package io.roster.net.transport;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits log lines about refusals. The first refusal for a peer and reason is logged immediately,
 * later ones once a minute with a count. Memory is bounded. Thread-safe.
 *
 * <p>Log the result of {@link #due} after each {@link #add} and from a timer.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class RefusalLog {

  /** How many pairs of peer and reason are counted separately. */
  static final int KEYS_MAX = 100;

  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int REASON_MAX = 300;
  private static final Key OTHERS = new Key("other peers", "too many reasons and peers to list");

  private final Map<Key, Count> counts = new LinkedHashMap<>();

  private record Key(String peer, String reason) {}

  /** The refusals since the last line, and the earliest time of the next. */
  private record Count(long refusals, long dueNanos) {}

  /** Counts a refusal. {@code peer} is an address without port; {@code reason} is untrusted. */
  public synchronized void add(String peer, String reason, long nowNanos) {
    var key = new Key(peer, printable(reason));
    if (!counts.containsKey(key) && counts.size() >= KEYS_MAX) {
      key = OTHERS;
    }
    var count = counts.getOrDefault(key, new Count(0, nowNanos));
    counts.put(key, new Count(count.refusals + 1, count.dueNanos));
  }

  /** Removes and returns the lines to log now. */
  public synchronized List<String> due(long nowNanos) {
    var lines = new ArrayList<String>();
    for (var each = counts.entrySet().iterator(); each.hasNext(); ) {
      var entry = each.next();
      var count = entry.getValue();
      if (nowNanos - count.dueNanos < 0) {
        continue;
      }
      if (count.refusals == 0) {
        each.remove();
      } else {
        lines.add(line(entry.getKey(), count.refusals));
        entry.setValue(new Count(0, nowNanos + INTERVAL_NANOS));
      }
    }
    return lines;
  }

  private static String line(Key key, long refusals) {
    var line = key.peer + ": " + key.reason;
    return refusals == 1 ? line : line + " (" + refusals + " times)";
  }

  /*
   * Prevents log injection and limits memory use.
   */
  private static String printable(String reason) {
    return reason.substring(0, Math.min(reason.length(), REASON_MAX)).replaceAll("\\p{Cntrl}", "?");
  }
}
