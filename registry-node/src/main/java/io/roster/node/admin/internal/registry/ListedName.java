package io.roster.node.admin.internal.registry;

import io.roster.node.names.claim.Claim;
import java.util.Map;

/** A row of {@code GET /names}. The components are JSON keys. */
record ListedName(String name, String node, String pid, long epoch, Map<String, String> metadata) {

  static ListedName of(Claim claim) {
    return new ListedName(
        claim.name().value(),
        claim.owner().nodeName().value(),
        claim.owner().toString(),
        claim.epoch(),
        claim.metadata()); // packed, so its keys are in order
  }

  /** Applies {@code ListQuery.text} without the cost of converting the row to JSON. */
  boolean contains(String text) {
    return name.contains(text)
        || node.contains(text)
        || pid.contains(text)
        || Long.toString(epoch).contains(text)
        || (!metadata.isEmpty() && metadata.values().stream().anyMatch(it -> it.contains(text)));
  }
}
