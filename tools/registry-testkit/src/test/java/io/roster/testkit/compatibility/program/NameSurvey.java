package io.roster.testkit.compatibility.program;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.protobuf.StringValue;
import com.typesafe.config.ConfigFactory;
import io.roster.core.server.Agent;
import io.roster.core.server.ReplyTo;
import io.roster.net.rpc.ProcessType;
import io.roster.net.rpc.RemoteFunction;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.cli.Main;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Preset;
import io.roster.worker.ModuleContext;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import picocli.CommandLine;

/**
 * Prints the names that scripts and dashboards depend on, one per line. It starts the node {@code
 * a}, gives every list a row, and then uses the routes and commands. Argument: the gossip address
 * of a node {@code b} with {@link Ledgers}.
 */
public final class NameSurvey {

  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)\\{(.*)} ");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

  private final SortedSet<String> names = new TreeSet<>();
  private final Tools tools = new Tools();
  private final RosterNode node;
  private final AdminPort admin;
  private final String seed;

  private NameSurvey(String seed) throws Exception {
    this.seed = seed;
    var options = NodeOptions.loopback("a").port(0).seeds(seed).withPreset(Preset.LAN);
    node =
        RosterNode.builder(inMemory(options))
            .module(new Ledgers())
            .module(tools)
            .withoutShutdownHook()
            .start();
    admin = new AdminPort("127.0.0.1:" + node.adminAddress().getPort());
  }

  /** Release 7 uses memory without being told, and does not know the value. */
  private static NodeOptions inMemory(NodeOptions options) {
    try {
      return options.withStore("memory");
    } catch (IllegalArgumentException _) {
      return options;
    }
  }

  public static void main(String[] args) {
    try {
      var survey = new NameSurvey(args[0]);
      survey.run();
      survey.names.forEach(System.out::println);
      survey.node.leave();
      System.exit(0);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private void run() throws Exception {
    commandLine(Main.commandLine());
    ConfigFactory.defaultReference()
        .getConfig("roster")
        .entrySet()
        .forEach(option -> names.add("option roster." + option.getKey()));
    routeTable();
    fillLists();
    queries();
    pages();
    replies();
    names.addAll(metrics(admin));
    keys();
    actions();
  }

  private void commandLine(CommandLine command) {
    var spec = command.getCommandSpec();
    if (spec.usageMessage().hidden()) {
      return;
    }
    names.add("command " + spec.qualifiedName());
    for (var option : spec.options()) {
      for (var name : option.names()) {
        var flag = "flag " + spec.qualifiedName() + " " + name;
        names.add(flag);
        if (option.completionCandidates() != null) {
          option
              .completionCandidates()
              .forEach(value -> names.add(flag + "=" + value.toLowerCase(Locale.ROOT)));
        }
      }
    }
    command.getSubcommands().values().forEach(this::commandLine);
  }

  /** No API lists the routes. The name of a path parameter means nothing to a caller. */
  private void routeTable() throws ReflectiveOperationException {
    for (var entry : (List<?>) invoke(tools.routes.getFirst(), "entries")) {
      var path = invoke(entry, "path").toString().replaceAll("\\{\\w+}", "{}");
      names.add("route " + invoke(entry, "method") + " " + path);
    }
  }

  private static Object invoke(Object target, String name) throws ReflectiveOperationException {
    var method = target.getClass().getDeclaredMethod(name);
    method.setAccessible(true);
    return method.invoke(target);
  }

  private void fillLists() throws IOException, InterruptedException {
    admin.json("GET /health/ready", "");
    admin.awaitRows("/nodes", others -> others.size() == 1);
    var listener = node.system().spawn(self -> self.receive(_ -> false));
    await("the name of the listener")
        .atMost(DEADLINE)
        .until(
            () -> {
              var _ = node.names().register("listener", listener);
              return node.names().whereis("listener").isPresent();
            });
    var _ = node.groups().join("staff", listener);
    var _ = node.topics().subscribe("quiet", listener);
    var _ = node.locks().lock("door", DEADLINE).orElseThrow();
    for (int i = 0; i < 8; i++) {
      admin.declare("till-" + i);
    }
    // Causes moves, and lets the call run on this node, which then has the metrics of its type.
    route("POST /nodes/{}/drain", "POST /nodes/b/drain", "");
    admin.json("POST /names/till-0/call?type=ledger.Add", "{\"number\":1}");
    route("POST /nodes/{}/undrain", "POST /nodes/b/undrain", "");
  }

  private void queries() throws IOException, InterruptedException {
    for (var path :
        List.of(
            "/names",
            "/workers",
            "/moves",
            "/processes",
            "/doctor",
            "/nodes",
            "/functions",
            "/process-types",
            "/groups",
            "/topics",
            "/locks")) {
      json("GET " + path, admin.awaitRows(path, rows -> !rows.isEmpty()));
    }
    for (var path : List.of("/health/live", "/health/ready", "/members", "/verdict", "/keys")) {
      route("GET " + path, "GET " + path, "");
    }
    route("GET /names/{}", "GET /names/listener", "");
    route("GET /names/{}/process", "GET /names/listener/process", "");
    route("GET /nodes/{}/names/{}/process", "GET /nodes/a/names/listener/process", "");
    route("GET /groups/{}/{}", "GET /groups/default/staff", "");
    json("error", JsonParser.parseString(admin.send("GET /names/nobody", "").body()));
    if (admin.send("GET /", "").statusCode() == 200) {
      names.add("route GET /");
    }

    for (var command :
        List.of(
            "members",
            "names",
            "workers",
            "moves",
            "conflicts",
            "ps",
            "nodes",
            "rpc",
            "rpc types",
            "groups",
            "topics",
            "locks",
            "keys",
            "keys list",
            "page",
            "doctor")) {
      command(command, "");
    }
    command("whereis", "listener");
    command("groups", "staff");
  }

  /** A parameter exists if it shortens the list. */
  private void pages() throws IOException, InterruptedException {
    for (var query :
        List.of(
            "prefix=listener",
            "filter=listener",
            "where.name=listener",
            "limit=1",
            "after=till-6")) {
      if (admin.json("GET /names?" + query, "").getAsJsonArray().size() == 1) {
        names.add("query GET /names " + query.replaceFirst("[.=].*", ""));
      }
    }
    if (admin.send("GET /names?limit=1", "").headers().firstValue("Link").isPresent()) {
      names.add("header GET /names Link");
    }
  }

  /** The keys that only some replies to a call have. */
  private void replies() throws IOException, InterruptedException {
    var desk =
        node.system()
            .spawn(
                self -> {
                  for (int i = 0; i < 2; i++) {
                    var question = self.receive(Question.class);
                    question
                        .reply()
                        .reply(
                            question.protobuf() ? StringValue.of("a") : new Payment(new Card("1")));
                  }
                  self.receive(Question.class); // the third call fails
                });
    var _ = node.names().register("desk", desk);
    var uri =
        URI.create("http://" + admin.address() + "/names/desk/call?type=question&timeout=60000");
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (var protobuf : List.of(true, false, false)) {
        var request =
            HttpRequest.newBuilder(uri)
                .header("Authorization", admin.authorization())
                .header("Idempotency-Key", "key")
                .POST(HttpRequest.BodyPublishers.ofString("{\"protobuf\":" + protobuf + "}"));
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        JsonParser.parseString(response.body())
            .getAsJsonObject()
            .keySet()
            .forEach(key -> names.add("json POST /names/{}/call ." + key));
      }
    }
  }

  public static Set<String> metrics(AdminPort admin) throws IOException, InterruptedException {
    var names = new TreeSet<String>();
    for (var sample : SAMPLE.matcher(admin.send("GET /metrics", "").body()).results().toList()) {
      var name = sample.group(1);
      if (!name.startsWith("roster_")) {
        // Micrometer's own metrics differ between JVMs and operating systems.
        names.add("metric " + name.replaceFirst("_.*", "_*"));
        continue;
      }
      for (var label : LABEL.matcher(sample.group(2)).results().toList()) {
        names.add("metric " + name + "{" + label.group(1) + "}");
        names.add("metric " + name + "{" + label.group() + "}");
      }
    }
    return names;
  }

  private void actions() throws IOException, InterruptedException {
    var add = "{\"number\":2}";
    var news = "{\"name\":\"news\"}";
    route("POST /names/{}/call", "POST /names/till-0/call?type=ledger.Add&timeout=60000", add);
    command("call", "till-0 ledger.Add " + add);
    route("POST /topics/{}", "POST /topics/news?type=news", news);
    command("topics publish", "news news " + news);
    route("POST /nodes/{}/functions/{}", "POST /nodes/a/functions/echo", "1");
    command("rpc call", "a echo 1");
    route("POST /nodes/{}/ping", "POST /nodes/b/ping", "");
    command("nodes ping", "b");
    route("POST /nodes/connect", "POST /nodes/connect?address=" + seed, "");
    command("nodes connect", seed);

    route("POST /workers/{}", "POST /workers/one?type=declared", news);
    command("workers start", "two declared " + news);
    route("POST /names/{}/send", "POST /names/listener/send?type=news", news);
    command("send", "listener news " + news);
    route("POST /names/{}/kill", "POST /names/till-0/kill", "");
    command("kill", "till-1");
    route("DELETE /workers/{}", "DELETE /workers/one", "");
    command("workers stop", "two");

    route("POST /drain", "POST /drain", "");
    command("drain", "");
    route("POST /undrain", "POST /undrain", "");
    command("undrain", "");
    route("POST /nodes/{}/disconnect", "POST /nodes/b/disconnect", "");
    command("nodes disconnect", "b");
  }

  private void keys() {
    var first =
        admin
            .json("GET /keys", "")
            .getAsJsonObject()
            .getAsJsonArray("nodes")
            .get(0)
            .getAsJsonObject()
            .getAsJsonArray("keys")
            .get(0)
            .getAsString();
    var second = route("POST /keys", "POST /keys", "").getAsJsonObject().get("key").getAsString();
    var third = command("keys install", "").getAsJsonObject().get("key").getAsString();
    var evenIf = "?even-if-away=true&even-if-not-kept=true";
    route("POST /keys/{}/use", "POST /keys/" + second + "/use" + evenIf, "");
    command("keys use", third + " --even-if-not-kept");
    route("POST /keys/{}/remove", "POST /keys/" + first + "/remove" + evenIf, "");
    command("keys remove", second + " --even-if-not-kept");
  }

  private JsonElement route(String route, String request, String body) {
    return json(route, admin.json(request, body));
  }

  private JsonElement command(String command, String arguments) {
    return json(
        "roster " + command, run(command + " " + arguments + " --json --admin " + admin.address()));
  }

  /** Repeats a command until it succeeds, and returns its last line. */
  public static JsonElement run(String line) {
    record Result(int code, String output) {}
    var result =
        await(line)
            .pollDelay(Duration.ZERO)
            .atMost(DEADLINE)
            .until(
                () -> {
                  var output = new StringWriter();
                  var writer = new PrintWriter(output);
                  return new Result(Main.run(writer, writer, line.split(" +")), output.toString());
                },
                it -> it.code() != 1);
    if (result.code() != 0) {
      throw new IllegalStateException("expected roster " + line + " to succeed, got: " + result);
    }
    return JsonParser.parseString(result.output().lines().toList().getLast());
  }

  private JsonElement json(String source, JsonElement json) {
    names.addAll(JsonKeys.of(source, json));
    return json;
  }

  /** Private, so that a node that loads the program's jar does not install it. */
  private static final class Tools implements NodeModule {
    private final List<AdminRoutes> routes = new ArrayList<>();

    @Override
    public void install(ModuleContext context) {
      context
          .message("news", News.class)
          .message("question", Question.class)
          .message("payment", Payment.class)
          .message("text", StringValue.class)
          .function(new RemoteFunction<>("echo", Long.class, Long.class), number -> number)
          .process(new ProcessType<>("agent", Long.class), number -> Agent.of(() -> number));
    }

    @Override
    public void addRoutes(AdminRoutes table) {
      routes.add(table);
    }
  }

  public record News(String name) {}

  public record Question(boolean protobuf, ReplyTo<Object> reply) {}

  public sealed interface Method {}

  public record Card(String number) implements Method {}

  public record Payment(Method method) {}
}
