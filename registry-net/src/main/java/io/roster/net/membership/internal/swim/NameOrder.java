package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeName;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A sorted ring of names. The shared names must be sorted and cannot be removed. */
final class NameOrder {

  private final List<NodeName> shared;
  private final TreeSet<NodeName> added = new TreeSet<>();

  NameOrder(List<NodeName> shared) {
    this.shared = shared;
  }

  void add(NodeName name) {
    if (Collections.binarySearch(shared, name) < 0) {
      added.add(name);
    }
  }

  void remove(NodeName name) {
    added.remove(name);
  }

  /** The successor of {@code name}, which may be itself. */
  NodeName after(NodeName name) {
    int at = Collections.binarySearch(shared, name);
    int next = at < 0 ? -at - 1 : at + 1;
    var successor = min(next, added.higher(name));
    return successor != null
        ? successor
        : Objects.requireNonNullElse(min(0, added.isEmpty() ? null : added.first()), name);
  }

  private @Nullable NodeName min(int sharedIndex, @Nullable NodeName other) {
    var name = sharedIndex < shared.size() ? shared.get(sharedIndex) : null;
    return name != null && (other == null || name.compareTo(other) < 0) ? name : other;
  }
}
