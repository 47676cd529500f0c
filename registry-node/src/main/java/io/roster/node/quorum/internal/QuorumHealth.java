package io.roster.node.quorum.internal;

import io.roster.core.identity.NodeName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The quorum as one node sees it. The components are JSON keys.
 *
 * @param held always true if the quorum is not enabled
 * @param voters those that count
 * @param reachable the voters that have recently renewed this node's lease
 * @param disagreeing the linked nodes that wish for other voters, or none
 */
public record QuorumHealth(
    boolean enabled,
    boolean held,
    List<String> voters,
    List<String> reachable,
    List<String> disagreeing) {

  public static final QuorumHealth OFF =
      new QuorumHealth(false, true, List.of(), List.of(), List.of());

  public static QuorumHealth of(Tenure tenure) {
    var status = tenure.status();
    return new QuorumHealth(
        tenure.isEnabled(),
        tenure.isHeld(),
        names(tenure.list()),
        names(status.reachableVoters()),
        names(status.disagreeing()));
  }

  private static List<String> names(Collection<NodeName> nodes) {
    return nodes.stream().map(NodeName::value).toList();
  }

  private int needed() {
    return voters.size() / 2 + 1;
  }

  /** Such as "reaches 1 of 3 voters and needs 2 (missing: b, c)". */
  public String count() {
    var missing = voters.stream().filter(it -> !reachable.contains(it)).toList();
    return "reaches %d of %d voters and needs %d%s"
        .formatted(
            reachable.size(),
            voters.size(),
            needed(),
            missing.isEmpty() ? "" : " (missing: " + String.join(", ", missing) + ")");
  }

  /** Present if the quorum is held, voters are missing, and no further one may fail. */
  public Optional<String> risk() {
    return Optional.of("the loss of one more voter ends the quorum")
        .filter(_ -> held && reachable.size() <= needed() && reachable.size() < voters.size());
  }

  public Optional<String> disagreement() {
    return Optional.of("the option --quorum differs on " + String.join(", ", disagreeing))
        .filter(_ -> !disagreeing.isEmpty());
  }

  /** The {@link #risk}, and what is unwise about the number of voters. */
  public List<String> warnings() {
    var warnings = new ArrayList<String>();
    risk().ifPresent(warnings::add);
    if (voters.size() <= 2) {
      warnings.add("the loss of any voter ends the quorum: use three or five");
    } else if (voters.size() % 2 == 0) {
      warnings.add(
          "%d voters survive no more losses than %d, and an even split stops both sides"
              .formatted(voters.size(), voters.size() - 1));
    }
    return warnings;
  }
}
