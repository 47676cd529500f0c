package io.roster.node.admin.picture;

import static java.util.stream.Collectors.joining;

import io.roster.core.identity.NodeName;
import io.roster.core.internal.holder.StaleCode;
import io.roster.core.internal.holder.ZombieWatch;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.supervisor.DownChildren;
import io.roster.core.process.ProcessSystem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/** One kind of warning, as each node has last reported it of itself. Thread-safe. */
final class NodeWarnings {
  private static final int CHILDREN_SHOWN = 5;

  private record Reported(Optional<String> warning, long atMillis) {}

  private final NodeName self;
  private final Supplier<Optional<String>> own;
  private final Map<String, Reported> byNode = new ConcurrentSkipListMap<>();

  private NodeWarnings(NodeName self, Supplier<Optional<String>> own) {
    this.self = self;
    this.own = own;
  }

  static NodeWarnings ofDownChildren(ProcessSystem system) {
    return new NodeWarnings(system.node().name(), () -> downChildren(system));
  }

  static NodeWarnings ofZombies(ProcessSystem system) {
    return new NodeWarnings(system.node().name(), () -> zombies(system));
  }

  private static Optional<String> downChildren(ProcessSystem system) {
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
                down.stream().limit(CHILDREN_SHOWN).map(Budgets::shorten).collect(joining(", ")),
                down.size() > CHILDREN_SHOWN ? ", …" : "",
                DownChildren.REMEDY));
  }

  private static Optional<String> zombies(ProcessSystem system) {
    ZombieWatch zombies = ProcessRuntime.of(system).zombies;
    int count = zombies.count();
    return zombies.list(1).stream()
        .findAny()
        .map(StaleCode::describe)
        .map(
            example ->
                "%s on %s%s: %s; 'roster ps' there has the stack"
                    .formatted(
                        Findings.count(Math.max(1, count), "zombie"),
                        system.node().name(),
                        count > 1 ? ", such as" : "",
                        example));
  }

  Optional<String> own() {
    return own.get();
  }

  void add(NodeName node, Optional<String> warning, long nowMillis) {
    byNode.values().removeIf(it -> nowMillis - it.atMillis > Budgets.FRESH_MILLIS);
    byNode.put(node.value(), new Reported(warning, nowMillis));
  }

  /** Omits nodes that have stopped reporting. */
  List<String> all(long nowMillis) {
    add(self, own(), nowMillis);
    return byNode.values().stream().flatMap(it -> it.warning.stream()).toList();
  }
}
