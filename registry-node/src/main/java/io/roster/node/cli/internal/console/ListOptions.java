package io.roster.node.cli.internal.console;

import static io.roster.node.cli.internal.console.AdminClient.segment;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import io.roster.node.admin.Json;
import io.roster.node.cli.CommandFailure;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The picocli mixin of commands that list something: filters and pages. */
public final class ListOptions {

  private static final int LIMIT_MAX = 10_000;
  private static final Pattern NEXT = Pattern.compile("[?]after=([^&]*)&limit=(\\d{1,9})");

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "List only rows whose name starts with TEXT.")
  private String prefix = "";

  @Option(
      names = "--filter",
      paramLabel = "TEXT",
      description = "List only rows that contain TEXT in any column.")
  private String text = "";

  @Option(
      names = "--where",
      paramLabel = "COLUMN=VALUE",
      description = "List only rows with this value. COLUMN is a key of --json. Can be repeated.")
  private List<String> where = new ArrayList<>();

  @Option(names = "--after", paramLabel = "KEY", description = "Continue a list that was cut.")
  private @Nullable String after;

  @Option(names = "--limit", paramLabel = "N", description = "List at most N rows.")
  private @Nullable Integer limit;

  /**
   * The selected rows.
   *
   * @param next the options that list the following rows, if there are any
   */
  public record Selection(JsonArray rows, Optional<String> next) {

    /** The line that says that the list is cut. */
    public Optional<String> hint(String what) {
      return next.map(options -> "There are more %s. Continue with %s".formatted(what, options));
    }

    public <T> List<T> as(Class<T> type) {
      return rows.asList().stream().map(row -> Json.read(row, type)).toList();
    }
  }

  /** Whether the options make sense for only one list. */
  public boolean isSpecific() {
    return after != null || !where.isEmpty();
  }

  private boolean isFiltered() {
    return !prefix.isEmpty() || !text.isEmpty() || !where.isEmpty();
  }

  public Selection select(AdminClient client, String path) {
    return select(client, path, LIMIT_MAX, "");
  }

  /** Selects from a member of a report, whose summary still has to cover all rows. */
  public Selection selectIn(JsonElement report, String member, AdminClient client, String path) {
    return isFiltered() || after != null || limit != null
        ? select(client, path, LIMIT_MAX, member)
        : new Selection(report.getAsJsonObject().getAsJsonArray(member), Optional.empty());
  }

  /**
   * @param member the key of the rows if the response is an object, or empty
   */
  public Selection select(AdminClient client, String path, int limitMax, String member) {
    var rows = new JsonArray();
    return new Selection(rows, read(client, path, limitMax, member, rows::add));
  }

  /** Keeps no rows, so the selection has only the next page. */
  Selection forEach(AdminClient client, String path, Consumer<JsonElement> action) {
    return new Selection(new JsonArray(), read(client, path, LIMIT_MAX, "", action));
  }

  /** A node ends a long search early, so this asks again until the page is full. */
  private Optional<String> read(
      AdminClient client, String path, int limitMax, String member, Consumer<JsonElement> action) {
    if (limit != null && (limit < 1 || limit > limitMax)) {
      throw CommandFailure.usage("option --limit: expected 1 to " + limitMax + ", got: " + limit);
    }
    String from = after;
    Integer wanted = limit;
    while (true) {
      var found = new AtomicInteger();
      var counting = action.andThen(_ -> found.incrementAndGet());
      var next = NEXT.matcher(client.getPage(path + query(from, wanted), member, counting));
      if (!next.find()) {
        return Optional.empty();
      }
      from = URLDecoder.decode(next.group(1), UTF_8);
      wanted = Integer.parseInt(next.group(2)) - found.get();
      if (wanted <= 0) {
        return Optional.of(continuation(from));
      }
    }
  }

  private String query(@Nullable String from, @Nullable Integer wanted) {
    var query = new ArrayList<String>();
    Optional.ofNullable(from).ifPresent(it -> query.add("after=" + segment(it)));
    Optional.ofNullable(wanted).ifPresent(it -> query.add("limit=" + it));
    texts().forEach((name, value) -> query.add(name + "=" + segment(value)));
    columns().forEach((name, value) -> query.add("where." + segment(name) + "=" + segment(value)));
    return query.isEmpty() ? "" : "?" + String.join("&", query);
  }

  private String continuation(String from) {
    var options = new ArrayList<String>();
    texts().forEach((name, value) -> options.add("--" + name + " " + quoted(value)));
    where.forEach(condition -> options.add("--where " + quoted(condition)));
    options.add("--after " + quoted(from));
    return String.join(" ", options);
  }

  private Map<String, String> texts() {
    var texts = new LinkedHashMap<String, String>();
    texts.put("prefix", prefix);
    texts.put("filter", text);
    texts.values().removeIf(String::isEmpty);
    return texts;
  }

  private Map<String, String> columns() {
    var columns = new LinkedHashMap<String, String>();
    for (String condition : where) {
      String[] parts = condition.split("=", 2);
      if (parts.length < 2 || columns.put(parts[0], parts[1]) != null) {
        throw CommandFailure.usage(
            "option --where: expected COLUMN=VALUE, once for a column, got: " + condition);
      }
    }
    return columns;
  }

  /** For a shell. Names come from users. */
  private static String quoted(String name) {
    return name.matches("[\\w/.:=-]+") ? name : "'" + name.replace("'", "'\\''") + "'";
  }
}
