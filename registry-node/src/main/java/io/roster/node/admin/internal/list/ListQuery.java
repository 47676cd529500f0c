package io.roster.node.admin.internal.list;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.node.admin.AdminRoutes.Request;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The query parameters that every list accepts. Empty text selects all rows.
 *
 * @param after the key of the row before the page
 * @param prefix the start of a row's name
 * @param text a part of any value of a row
 * @param where the values of some columns
 */
public record ListQuery(
    String after, int limit, String prefix, String text, Map<String, String> where) {

  public static final int LIMIT_DEFAULT = 1_000;
  public static final int NO_LIMIT = Integer.MAX_VALUE - 1;

  private static final Pattern PID = Pattern.compile("<(.+)#(\\d{1,19})\\.(\\d{1,18})>");
  private static final String WHERE = "where.";
  private static final List<String> NAMES = List.of("after", "limit", "prefix", "filter");

  /** Whether the request has any of the parameters. */
  public static boolean isIn(Request request) {
    return request.query().keySet().stream()
        .anyMatch(name -> NAMES.contains(name) || name.startsWith(WHERE));
  }

  /** For a list that the node has in memory. */
  public static ListQuery of(Request request) {
    return of(request, LIMIT_DEFAULT, NO_LIMIT);
  }

  public static ListQuery of(Request request, int limitDefault, int limitMax) {
    long limit = request.number("limit", limitDefault);
    checkArgument(
        limit >= 1 && (limit <= limitMax || limitMax == NO_LIMIT),
        "expected a limit of %s, got: %s",
        limitMax == NO_LIMIT ? "at least 1" : "1 to " + limitMax,
        limit);
    var where = new TreeMap<String, String>();
    Maps.filterKeys(request.query(), name -> name.startsWith(WHERE))
        .forEach((name, value) -> where.put(name.substring(WHERE.length()), value));
    return new ListQuery(
        name(request, "after"),
        (int) Math.min(limit, limitMax),
        name(request, "prefix"),
        request.optional("filter", ""),
        where);
  }

  /** PostgreSQL refuses a NUL, which would look like an outage. */
  private static String name(Request request, String parameter) {
    String name = request.optional(parameter, "");
    checkArgument(name.indexOf(0) < 0, "expected a name in %s, got: a NUL character", parameter);
    return name;
  }

  /** Reads the {@code after} of a list of processes. */
  public static Optional<Pid> pidOf(String after) {
    if (after.isEmpty()) {
      return Optional.empty();
    }
    Matcher parts = PID.matcher(after);
    checkArgument(parts.matches(), "expected a pid in after, got: %s", after);
    var node = new NodeId(new NodeName(parts.group(1)), Long.parseLong(parts.group(2)));
    return Optional.of(new Pid(node, Long.parseLong(parts.group(3))));
  }

  boolean readsValues() {
    return !text.isEmpty() || !where.isEmpty();
  }

  /** Applies {@link #text} and {@link #where} to a row. */
  boolean matches(JsonObject row) {
    return (text.isEmpty() || hasValue(row, value -> value.contains(text)))
        && where.entrySet().stream()
            .allMatch(it -> hasValue(row.get(it.getKey()), it.getValue()::equals));
  }

  private static boolean hasValue(JsonElement json, Predicate<String> isWanted) {
    return switch (json) {
      case JsonArray array -> array.asList().stream().anyMatch(it -> hasValue(it, isWanted));
      case JsonObject row -> row.asMap().values().stream().anyMatch(it -> hasValue(it, isWanted));
      default -> json.isJsonPrimitive() && isWanted.test(json.getAsString());
    };
  }

  /** The query string of the page that follows the row with this key. */
  String next(String key, int nextLimit) {
    var query = new StringBuilder("after=" + encode(key) + "&limit=" + nextLimit);
    query.append(prefix.isEmpty() ? "" : "&prefix=" + encode(prefix));
    query.append(text.isEmpty() ? "" : "&filter=" + encode(text));
    where.forEach((column, value) -> query.append("&" + WHERE + column + "=" + encode(value)));
    return query.toString();
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, UTF_8);
  }
}
