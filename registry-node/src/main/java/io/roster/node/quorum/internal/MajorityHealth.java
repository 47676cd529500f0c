package io.roster.node.quorum.internal;

import io.roster.core.identity.NodeName;
import java.util.List;

/**
 * The majority list as one node sees it. The components are JSON keys.
 *
 * @param absent see {@link Majority#absent}
 * @param refusal why the node has no majority; empty if it is held
 */
public record MajorityHealth(boolean held, List<String> list, List<String> absent, String refusal) {

  public static MajorityHealth of(Majority majority) {
    boolean isHeld = majority.isHeld();
    return new MajorityHealth(
        isHeld,
        majority.list().stream().map(NodeName::value).toList(),
        majority.absent(),
        isHeld ? "" : majority.refusal());
  }

  public String describeList() {
    return "majority list: " + (list.isEmpty() ? "none yet" : String.join(", ", list));
  }
}
