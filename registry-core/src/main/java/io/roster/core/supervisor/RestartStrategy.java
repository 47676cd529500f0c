package io.roster.core.supervisor;

import java.util.List;

/**
 * Which children restart when one fails.
 *
 * @see <a href="https://www.erlang.org/doc/apps/stdlib/supervisor.html#t:strategy/0">strategy</a>
 */
public enum RestartStrategy {
  /** Only the failed child. */
  ONE_FOR_ONE,
  /** All children. */
  ONE_FOR_ALL,
  /** The failed child and those started after it. */
  REST_FOR_ONE;

  <T> List<T> group(List<T> inOrder, T failed) {
    return switch (this) {
      case ONE_FOR_ONE -> List.of(failed);
      case ONE_FOR_ALL -> inOrder;
      case REST_FOR_ONE -> inOrder.subList(inOrder.indexOf(failed), inOrder.size());
    };
  }
}
