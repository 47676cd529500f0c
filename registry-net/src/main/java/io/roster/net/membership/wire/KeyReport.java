package io.roster.net.membership.wire;

import io.roster.core.identity.NodeId;
import java.util.List;

/**
 * The keys of one member, which are its reply to a {@link KeyOrder}.
 *
 * @param keys the IDs, primary key first; empty if the member did not reply
 * @param next the IDs after a restart; empty if unknown
 * @param problem why the command failed, or empty
 */
public record KeyReport(NodeId node, List<Integer> keys, List<Integer> next, String problem) {

  public KeyReport {
    keys = List.copyOf(keys);
    next = List.copyOf(next);
  }

  public boolean answered() {
    return !keys.isEmpty();
  }

  /** Whether a restart keeps all keys and the primary key. */
  public boolean kept() {
    return !keys.isEmpty()
        && !next.isEmpty()
        && next.getFirst().equals(keys.getFirst())
        && next.containsAll(keys);
  }
}
