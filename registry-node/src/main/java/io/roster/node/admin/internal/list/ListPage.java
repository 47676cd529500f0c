package io.roster.node.admin.internal.list;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A page of a list, as the result of a handler.
 *
 * @param next the query string of the next page, which the header {@code Link} then gives
 * @param envelope makes the body of the response
 */
public record ListPage<R>(List<R> rows, Optional<String> next, Function<List<R>, Object> envelope) {

  /** Tells a command that this node has not ignored its filters, as older nodes do. */
  public static final String HEADER = "Roster-List";

  ListPage(List<R> rows, Optional<String> next) {
    this(rows, next, it -> it);
  }

  /** For a response that has the rows inside an object. */
  public ListPage<R> inside(Function<List<R>, Object> object) {
    return new ListPage<>(rows, next, object);
  }

  public Object body() {
    return envelope.apply(rows);
  }
}
