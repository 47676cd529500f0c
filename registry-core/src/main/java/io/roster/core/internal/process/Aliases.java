package io.roster.core.internal.process;

import io.roster.core.identity.Alias;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The active aliases of one node. Thread-safe. */
final class Aliases {

  private final ConcurrentHashMap<Alias, Object> targets = new ConcurrentHashMap<>();

  record ToProcess(ProcessCell cell, boolean once) {}

  /** {@code target} is a {@link Request} or a {@link ToProcess}. */
  void put(Alias alias, Object target) {
    targets.put(alias, target);
  }

  boolean remove(Alias alias) {
    return targets.remove(alias) != null;
  }

  /** Returns the target of {@code alias}, and removes the alias if it is single-use. */
  Optional<Object> take(Alias alias) {
    Object target = targets.get(alias);
    if (target instanceof ToProcess(ProcessCell cell, boolean once) && once) {
      return targets.remove(alias, target) ? Optional.of(target) : Optional.empty();
    }
    return Optional.ofNullable(target);
  }

  Optional<Request> request(Alias alias) {
    return targets.get(alias) instanceof Request request ? Optional.of(request) : Optional.empty();
  }

  Optional<ProcessCell> owner(Alias alias) {
    return targets.get(alias) instanceof ToProcess(ProcessCell cell, boolean once) && cell.isAlive()
        ? Optional.of(cell)
        : Optional.empty();
  }

  boolean isActive(Alias alias) {
    return targets.containsKey(alias);
  }

  void audit(Consumer<String> findings) {
    targets.forEach(
        (alias, target) -> {
          boolean waits =
              switch (target) {
                case Request request -> !request.isDone();
                case ToProcess(ProcessCell cell, boolean once) -> cell.isAlive();
                default -> false;
              };
          if (!waits) {
            findings.accept(alias + " has a dead target: " + target);
          }
        });
  }

  int size() {
    return targets.size();
  }
}
