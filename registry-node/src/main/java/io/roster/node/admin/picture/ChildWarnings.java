package io.roster.node.admin.picture;

import static java.util.stream.Collectors.joining;

import io.roster.core.identity.NodeName;
import io.roster.core.internal.supervisor.DownChildren;
import io.roster.core.process.ProcessSystem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/** What each node has reported of its {@link DownChildren}. Thread-safe. */
final class ChildWarnings {
  private static final int EXAMPLES_MAX = 5;

  private record Reported(Optional<String> warning, long atMillis) {}

  private final ProcessSystem system;
  private final Map<String, Reported> byNode = new ConcurrentSkipListMap<>();

  ChildWarnings(ProcessSystem system) {
    this.system = system;
  }

  Optional<String> own() {
    List<String> down = DownChildren.of(system).labels();
    if (down.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "%s%s supervised %s down on %s after a lost quorum or a name conflict: %s%s; %s"
            .formatted(
                down.size() < DownChildren.CHILDREN_MAX ? "" : "at least ",
                Findings.number(down.size()),
                down.size() == 1 ? "child stays" : "children stay",
                system.node().name(),
                down.stream().limit(EXAMPLES_MAX).map(Budgets::shorten).collect(joining(", ")),
                down.size() > EXAMPLES_MAX ? ", …" : "",
                DownChildren.REMEDY));
  }

  void add(NodeName node, Optional<String> warning, long nowMillis) {
    byNode.values().removeIf(it -> nowMillis - it.atMillis > Budgets.FRESH_MILLIS);
    byNode.put(node.value(), new Reported(warning, nowMillis));
  }

  /** Omits nodes that have stopped reporting. */
  List<String> all(long nowMillis) {
    add(system.node().name(), own(), nowMillis);
    return byNode.values().stream().flatMap(it -> it.warning.stream()).toList();
  }
}
