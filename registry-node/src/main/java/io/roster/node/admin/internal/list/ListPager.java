package io.roster.node.admin.internal.list;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.gson.JsonObject;
import io.roster.core.time.Ticker;
import io.roster.node.admin.AdminRoutes.Request;
import io.roster.node.admin.internal.AdminGson;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Filters a list and cuts it into pages. It holds only the rows of one page. A page continues after
 * a key, so rows that come and go meanwhile do not move the others.
 *
 * @param columns the JSON keys of a row
 * @param name the value that a prefix applies to
 * @param key orders the rows
 */
public record ListPager<R>(
    List<String> columns, Function<R, String> name, Function<R, String> key) {

  /** Much shorter than the time after which a read of the store counts as an outage. */
  static final Duration SEARCH_MAX = Duration.ofSeconds(1);

  public ListPager(Class<R> type, Function<R, String> name) {
    this(type, name, name);
  }

  public ListPager(Class<R> type, Function<R, String> name, Function<R, String> key) {
    this(columnsOf(type), name, key);
  }

  /** The components of a record, or the column "name" for {@code String}. */
  private static List<String> columnsOf(Class<?> type) {
    return type.isRecord()
        ? Stream.of(type.getRecordComponents()).map(RecordComponent::getName).toList()
        : List.of("name");
  }

  /** A request without list parameters gets all rows, in the order of the stream. */
  public ListPage<R> answer(Request request, Stream<R> rows) {
    if (!ListQuery.isIn(request)) {
      return new ListPage<>(rows.toList(), Optional.empty());
    }
    var query = ListQuery.of(request);
    var least = new Least<R>(query.limit() + 1, Comparator.comparing(key));
    rows.filter(row -> query.after().isEmpty() || key.apply(row).compareTo(query.after()) > 0)
        .filter(least::accepts) // much cheaper than a filter that reads values
        .filter(filterOf(query))
        .forEach(least::add);
    List<R> found = least.sorted();
    List<R> page = found.stream().limit(query.limit()).toList();
    return new ListPage<>(
        page,
        found.size() > page.size()
            ? Optional.of(query.next(key.apply(page.getLast()), query.limit()))
            : Optional.empty());
  }

  /**
   * Like {@link #answer} for a list with a sorted index. It reads only up to the first row of the
   * next page.
   *
   * @param rows those with the query's prefix behind its {@code after}, in order
   */
  public ListPage<R> answerSorted(Request request, Iterator<R> rows) {
    Ticker stopped = () -> 0; // fills the page, however long that takes
    return ListQuery.isIn(request)
        ? search(ListQuery.of(request), rows, ListQuery.NO_LIMIT, stopped)
        : new ListPage<R>(() -> rows, Optional.empty());
  }

  /** For a short list whose order matters, such as newest first. The key is the row's number. */
  public ListPage<R> answerInOrder(Request request, List<R> rows) {
    if (!ListQuery.isIn(request)) {
      return new ListPage<>(rows, Optional.empty());
    }
    var query = ListQuery.of(request);
    long after = query.after().isEmpty() ? 0 : request.number("after", 0);
    Predicate<R> isWanted = filterOf(query);
    List<Map.Entry<Integer, R>> found =
        IntStream.range(Math.clamp(after, 0, rows.size()), rows.size())
            .mapToObj(index -> Map.entry(index + 1, rows.get(index)))
            .filter(row -> isWanted.test(row.getValue()))
            .limit(query.limit() + 1L)
            .toList();
    return new ListPage<>(
        found.stream().limit(query.limit()).map(Map.Entry::getValue).toList(),
        found.size() > query.limit()
            ? Optional.of(
                query.next(found.get(query.limit() - 1).getKey().toString(), query.limit()))
            : Optional.empty());
  }

  /**
   * For a list that is expensive to read. Rows with equal keys stay on one page. After {@link
   * #SEARCH_MAX}, the page ends before the next row that does not match, even if it is empty.
   *
   * @param rows those after {@code query.after()}, in order
   * @param limitMax the largest limit that a link to the next page may have
   */
  public ListPage<R> search(ListQuery query, Iterator<R> rows, int limitMax, Ticker ticker) {
    Predicate<R> isWanted = filterOf(query);
    long begun = ticker.nowNanos();
    var page = new ArrayList<R>();
    String last = null;
    while (rows.hasNext()) {
      R row = rows.next();
      boolean matches = isWanted.test(row);
      boolean isEnough =
          matches ? page.size() >= query.limit() : ticker.nowNanos() - begun > SEARCH_MAX.toNanos();
      if (isEnough && last != null && !last.equals(key.apply(row))) {
        return new ListPage<>(
            page, Optional.of(query.next(last, Math.min(query.limit(), limitMax))));
      }
      if (matches) {
        page.add(row);
      }
      last = key.apply(row);
    }
    return new ListPage<>(page, Optional.empty());
  }

  private Predicate<R> filterOf(ListQuery query) {
    for (String column : query.where().keySet()) {
      checkArgument(
          columns.contains(column), "expected one of the columns %s, got: %s", columns, column);
    }
    return row ->
        name.apply(row).startsWith(query.prefix())
            && (!query.readsValues() || query.matches(json(row)));
  }

  private JsonObject json(R row) {
    return AdminGson.COMPACT
        .toJsonTree(row instanceof String ? Map.of("name", row) : row)
        .getAsJsonObject();
  }
}
