package io.roster.node.cli.internal.operate;

import io.roster.node.admin.KeyListing;
import java.util.ArrayList;
import java.util.List;

/** Tells the operator how to fix gossip keys that differ between nodes. */
final class KeyAdvice {

  private KeyAdvice() {}

  static List<String> of(KeyListing keys) {
    if (keys.agreed()) {
      return List.of();
    }
    if (keys.nodes().stream().anyMatch(node -> !node.answered() || !node.problem().isEmpty())) {
      return List.of("repeat the command when all nodes are reachable");
    }
    var advice = new ArrayList<String>();
    for (String id : keys.ids()) {
      var lacking =
          keys.nodes().stream()
              .filter(node -> !node.keys().contains(id))
              .map(KeyListing.NodeKeys::node)
              .toList();
      boolean encrypts = keys.nodes().stream().anyMatch(node -> node.keys().getFirst().equals(id));
      if (!lacking.isEmpty()) {
        var fix =
            encrypts
                ? "copy another node's key file there and restart"
                : "remove it, and install another key while all are up";
        advice.add(id + " is missing on " + String.join(", ", lacking) + ": " + fix);
      }
    }
    if (advice.isEmpty()) {
      advice.add("the nodes encrypt with different keys: use one of them");
    }
    return advice;
  }
}
