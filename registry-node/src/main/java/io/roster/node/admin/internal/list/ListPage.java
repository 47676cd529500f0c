package io.roster.node.admin.internal.list;

import com.google.common.collect.Lists;
import com.google.gson.stream.JsonWriter;
import io.roster.node.admin.internal.AdminGson;
import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A page of a list, as the result of a handler.
 *
 * @param rows may be readable only once
 * @param next the query string of the next page, which the header {@code Link} then gives
 * @param envelope makes the body of the response, which is otherwise an array
 */
public record ListPage<R>(
    Iterable<R> rows, Optional<String> next, Optional<Function<List<R>, Object>> envelope) {

  /** The command of release 7 refuses a filtered list without it. */
  public static final String HEADER = "Roster-List";

  ListPage(Iterable<R> rows, Optional<String> next) {
    this(rows, next, Optional.empty());
  }

  /** For a response that has the rows inside an object. */
  public ListPage<R> inside(Function<List<R>, Object> object) {
    return new ListPage<>(rows, next, Optional.of(object));
  }

  /** Writes a line of JSON row by row, because a copy of all names may not fit into the heap. */
  public void writeTo(Writer out) throws IOException {
    if (envelope.isPresent()) {
      out.write(AdminGson.COMPACT.toJson(envelope.get().apply(Lists.newArrayList(rows))));
    } else {
      JsonWriter array = new JsonWriter(out).beginArray();
      for (R row : rows) {
        array.jsonValue(AdminGson.COMPACT.toJson(row));
      }
      array.endArray();
    }
    out.write('\n');
  }
}
