package io.roster.node.log.internal;

import io.roster.core.identity.NodeName;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The way from the voters that count to those that this node's {@code --quorum} names.
 *
 * @param list the voters of the newest log that this node has seen, or the wish if it has seen none
 * @param obstacle what any change waits for. It is also present if only other nodes wish for one
 */
public record VoterChange(List<NodeName> list, List<NodeName> wish, Optional<String> obstacle) {

  /** The obstacle that consists of these nodes, which wish for other voters. */
  public static String dissentOf(List<String> nodes) {
    return new TreeSet<>(nodes) + ", whose --quorum differs from this node's";
  }

  /** Whether {@link #describe} blames exactly these nodes for their {@code --quorum}. */
  public boolean blames(List<String> nodes) {
    return obstacle.filter(dissentOf(nodes)::equals).isPresent();
  }

  public boolean isWished() {
    return !list.equals(wish);
  }

  /** Whether the leader takes the steps now. */
  public boolean isUnderWay() {
    return isWished() && obstacle.isEmpty();
  }

  /** The voters that a leader keeps or adds. */
  public List<NodeName> target() {
    return isUnderWay() ? wish : list;
  }

  /** For operators. Empty if all nodes are content with the list. */
  public Optional<String> describe() {
    if (!isWished()) {
      return obstacle.map(it -> "the voters stay " + list + "; a change waits for " + it);
    }
    return Optional.of(
        "the voters are %s, and --quorum wishes for %s; the change %s"
            .formatted(list, wish, obstacle.map(it -> "waits for " + it).orElse("is under way")));
  }
}
