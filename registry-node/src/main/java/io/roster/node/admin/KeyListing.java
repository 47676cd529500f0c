package io.roster.node.admin;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The gossip keys of all members, as ids only. The components are JSON keys.
 *
 * @param key the key that the request changed, or empty
 * @param agreed whether all members that are up applied the request and have the same keys
 * @param away members that are down and may return with old keys
 * @hidden Internal: public only for Roster's own packages.
 */
public record KeyListing(String key, boolean agreed, List<NodeKeys> nodes, List<String> away) {

  public SortedSet<String> ids() {
    return nodes.stream()
        .flatMap(node -> node.keys().stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * The keys of one member.
   *
   * @param keys the first one encrypts
   * @param kept whether the member would have the same keys after a restart
   * @param problem why the request failed on this member, or empty
   */
  public record NodeKeys(String node, List<String> keys, boolean kept, String problem) {

    public boolean answered() {
      return !keys.isEmpty();
    }
  }
}
