package io.roster.node.cli.internal.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.roster.net.internal.input.Quantities;
import io.roster.net.internal.input.Secrets;
import io.roster.net.internal.input.UserValues;
import io.roster.net.tls.Certificates;
import io.roster.node.admin.TokenFile;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.JsonOption;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.Table;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The picocli mixin of commands that query an admin port: connection options and output. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before use
public final class AdminConsole {

  /** Longer than any timeout that a node accepts for a call. */
  private static final Duration POST_TIMEOUT = Duration.ofSeconds(65);

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Mixin private JsonOption json;

  @Option(
      names = "--admin",
      paramLabel = "HOST:PORT",
      description = {
        "Admin port of the node. Default: ROSTER_ADMIN, or 127.0.0.1:7201.",
        "https://HOST:PORT or http://HOST:PORT chooses the protocol. Default: http on this machine,"
            + " https elsewhere."
      })
  private @Nullable String address;

  @Option(
      names = "--certs",
      paramLabel = "DIR",
      description =
          "Folder with tls.crt, tls.key and ca.crt, for HTTPS. Default: ROSTER_CLUSTER_CERTS.")
  private @Nullable Path certificates;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "File with the admin token. Default: ROSTER_ADMIN_TOKEN, or the token of your local node.")
  private @Nullable Path tokenFile;

  public AdminClient client() {
    if (address == null) {
      address =
          DefaultCluster.find(this::note).adminFor(List.of(spec.qualifiedName().split(" ", -1)));
    }
    return client(address);
  }

  public AdminClient client(String other) {
    AdminAddress node = option("--admin", () -> AdminAddress.parse(other));
    return new AdminClient(
        node, token(node), node.tls() ? option("--certs", this::certificates) : Optional.empty());
  }

  private Optional<Certificates> certificates() {
    return path(certificates, "ROSTER_CLUSTER_CERTS").map(Certificates::in);
  }

  private String token(AdminAddress node) {
    Path file = tokenFile;
    if (file == null) {
      return Optional.ofNullable(System.getenv("ROSTER_ADMIN_TOKEN"))
          .map(token -> UserValues.withoutMark(token).trim())
          .filter(token -> !token.isEmpty())
          .or(() -> node.resolved().flatMap(TokenFile::find))
          .orElse("");
    }
    return option("--token-file", () -> Secrets.in("--token-file", file));
  }

  public static Optional<String> variable(String name) {
    return Optional.ofNullable(System.getenv(name))
        .map(UserValues::unquoted)
        .filter(value -> !value.isEmpty());
  }

  public static Optional<Path> path(@Nullable Path flag, String variable) {
    return Optional.ofNullable(flag).or(() -> variable(variable).map(UserValues::path));
  }

  public static <T> T option(String name, Supplier<T> reader) {
    try {
      return reader.get();
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("option " + name + ": " + e.getMessage());
    }
  }

  /** The value of a flag, in seconds unless it has a unit. */
  public static Duration duration(String flag, String text) {
    return option(flag, () -> Quantities.duration(text, ChronoUnit.SECONDS));
  }

  public static Duration zeroOrMore(String flag, String text) {
    Duration time = duration(flag, text);
    if (time.isNegative()) {
      throw CommandFailure.usage("option " + flag + ": expected 0 or more, got: " + text);
    }
    return time;
  }

  public boolean isJson() {
    return json.isOn();
  }

  /** Gets a page of a list and prints it. A column is a JSON key, or {@code key:heading}. */
  public int list(String what, String path, ListOptions options, String... columns) {
    return list(what, path, options, _ -> {}, columns);
  }

  /**
   * Keeps only the text to print, and prints nothing unless the whole list has arrived.
   *
   * @param forTable changes a row before a table shows it
   */
  public int list(
      String what,
      String path,
      ListOptions options,
      Consumer<JsonObject> forTable,
      String... columns) {
    ListOptions.Selection page;
    if (isJson()) {
      var rows = new ArrayList<String>();
      page = options.forEach(client(), path, row -> rows.add(row.toString()));
      out().print('[');
      for (int i = 0; i < rows.size(); i++) {
        out().append(i == 0 ? "" : ",").append(rows.get(i));
      }
      println(out(), "]");
    } else {
      var table = tableOf(columns);
      Consumer<JsonElement> change = row -> forTable.accept(row.getAsJsonObject());
      page = options.forEach(client(), path, change.andThen(adderTo(table, columns)));
      table.print(out());
    }
    page.hint(what).ifPresent(this::hint);
    return RosterCommand.OK;
  }

  /** Prints a page of a list as JSON or with {@code printText}, and how to get the next. */
  public int list(String what, ListOptions.Selection page, Consumer<JsonArray> printText) {
    show(page.rows(), printText);
    page.hint(what).ifPresent(this::hint);
    return RosterCommand.OK;
  }

  /** Prints a response as JSON, or with {@code printText}. */
  public <T extends JsonElement> int show(T response, Consumer<T> printText) {
    if (isJson()) {
      return print(response.toString());
    }
    printText.accept(response);
    return RosterCommand.OK;
  }

  /** Prints rows with the columns of {@link #list(String, String, ListOptions, String...)}. */
  public void printTable(JsonArray rows, String... columns) {
    var table = tableOf(columns);
    rows.forEach(adderTo(table, columns));
    table.print(out());
  }

  private static Table tableOf(String... columns) {
    return new Table(
        Stream.of(columns).map(column -> column.replaceFirst(".*:", "")).toArray(String[]::new));
  }

  private static Consumer<JsonElement> adderTo(Table table, String... columns) {
    var keys = Stream.of(columns).map(column -> column.replaceFirst(":.*", "")).toList();
    return row ->
        table.row(
            keys.stream()
                .map(key -> row.getAsJsonObject().get(key).getAsString())
                .map(cell -> cell.isEmpty() ? "-" : cell)
                .toArray());
  }

  public int post(String path, String body, Function<JsonObject, String> text) {
    return print(client().request("POST", path, body, POST_TIMEOUT), text);
  }

  /** Prints a response as JSON, or as formatted by {@code text}. */
  public int print(JsonElement response, Function<JsonObject, String> text) {
    return print(isJson() ? response.toString() : text.apply(response.getAsJsonObject()));
  }

  /** Prints a line and returns the exit code for success. */
  public int print(String line) {
    println(out(), line);
    return RosterCommand.OK;
  }

  /** Prints a line beside the result. With {@code --json}, it goes to standard error. */
  public void hint(String line) {
    println(isJson() ? spec.commandLine().getErr() : out(), line);
  }

  /** Prints progress or a warning to standard error. */
  public void note(String line) {
    println(spec.commandLine().getErr(), line);
  }

  public PrintWriter out() {
    return spec.commandLine().getOut();
  }

  /** Flushes the line, because the reader may be waiting for it. */
  public static void println(PrintWriter to, String line) {
    to.println(line);
    to.flush();
  }
}
