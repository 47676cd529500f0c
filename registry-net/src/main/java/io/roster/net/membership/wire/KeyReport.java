package io.roster.net.membership.wire;

import io.roster.core.identity.NodeId;
import java.util.List;

/**
 * The reply to a {@link KeyOrder}.
 *
 * @param keyIds primary key first
 * @param nextKeyIds the keys after a restart; empty if they cannot be read
 * @param refusal why the command failed, or empty
 */
public record KeyReport(
    NodeId from, List<Integer> keyIds, List<Integer> nextKeyIds, String refusal) {

  public KeyReport {
    keyIds = List.copyOf(keyIds);
    nextKeyIds = List.copyOf(nextKeyIds);
  }

  /** Whether a restart keeps all keys and the primary key. */
  public boolean kept() {
    return kept(keyIds, nextKeyIds);
  }

  public static boolean kept(List<Integer> keys, List<Integer> next) {
    return !keys.isEmpty()
        && !next.isEmpty()
        && next.getFirst().equals(keys.getFirst())
        && next.containsAll(keys);
  }
}
