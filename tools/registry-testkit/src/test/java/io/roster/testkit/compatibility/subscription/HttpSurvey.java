package io.roster.testkit.compatibility.subscription;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.roster.core.identity.ProcessName;
import io.roster.node.config.NodeOptions;
import io.roster.testkit.compatibility.program.JsonKeys;
import io.roster.testkit.compatibility.program.NameSurvey;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Like {@link NameSurvey}, for the HTTP port and the commands that came with it. */
public final class HttpSurvey {

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String ASK = "{\"action\":{\"Pay\":{\"cents\":1}}}";
  private static final String PAY = "{\"cents\":1}";

  private final CustomerNode shop;
  private final String token;
  private String lease = "";

  private HttpSurvey(CustomerNode shop, String token) {
    this.shop = shop;
    this.token = token;
  }

  public static void main(String[] args) throws Exception {
    var issued =
        NameSurvey.run(
            "token web --verbs call,cast,find,watch,register,lock --prefix * --message * --json");
    var options =
        NodeOptions.loopback("a")
            .withHttp(InetAddress.getLoopbackAddress(), 0, Path.of("http-tokens.jsonl"));
    try (var shop = CustomerNode.start(options, "jdbc:sqlite:customers.db")) {
      var survey = new HttpSurvey(shop, print("roster token", issued).get("token").getAsString());
      survey.description();
      survey.messages();
      survey.registry();
      survey.commands();
      NameSurvey.metrics(shop.admin()).forEach(System.out::println);
    }
  }

  /** A test of the node keeps the description in step with the routes. */
  private void description() {
    JsonObject api = succeed("GET /v1/openapi.json", "").getAsJsonObject();
    for (var path : api.getAsJsonObject("paths").entrySet()) {
      for (var operation : path.getValue().getAsJsonObject().entrySet()) {
        var method = operation.getKey().toUpperCase(Locale.ROOT);
        var route = method + " " + path.getKey().replaceAll("\\{\\w+}", "{}");
        System.out.println("route " + route);
        for (var reference : at(operation.getValue(), "parameters").getAsJsonArray()) {
          var parameter = at(api, at(reference, "$ref").getAsString().substring("#/".length()));
          var place = at(parameter, "in").getAsString();
          if (!place.equals("path")) {
            System.out.println(place + " " + route + " " + at(parameter, "name").getAsString());
          }
        }
      }
    }
    for (var code : at(api, "components/schemas/Failure/properties/code/enum").getAsJsonArray()) {
      System.out.println("code /v1 " + code.getAsString());
    }
  }

  private void messages() {
    var system = shop.node().system();
    var desk =
        system.spawn(
            self -> {
              while (true) {
                self.receive(Customer.Ask.class).reply().reply(0L);
              }
            });
    system.names().register(new ProcessName("desk"), desk);
    var _ = shop.node().groups().join("staff", desk);
    calls("/v1/workers/{}/{}/{}", "/v1/workers/customer/ada");
    calls("/v1/names/{}/{}", "/v1/names/customer%2Fada");
    calls("/v1/nodes/{}/names/{}/{}", "/v1/nodes/a/names/desk");
    route("GET /v1/groups/{}", "GET /v1/groups/staff", "");
  }

  private void calls(String route, String receiver) {
    route("POST " + route, "POST " + receiver + "/billing.Ask", ASK);
    route("POST " + route + "/cast", "POST " + receiver + "/billing.Pay/cast", PAY);
  }

  private void registry() throws Exception {
    lease = route("POST /v1/lease", "POST /v1/lease?ttlMs=600000", "").get("lease").getAsString();
    route("PUT /v1/lease", "PUT /v1/lease", "");
    route("PUT /v1/names/{}", "PUT /v1/names/svc", "{\"metadata\":{}}");
    route("PUT /v1/locks/{}", "PUT /v1/locks/door", "");
    route("GET /v1/names/{}", "GET /v1/names/svc", "");
    route("GET /v1/names", "GET /v1/names?prefix=svc", "");
    var watch = request("GET /v1/watch?prefix=svc", "");
    try (Stream<String> body = HTTP.send(watch, HttpResponse.BodyHandlers.ofLines()).body()) {
      Iterator<String> lines = body.iterator();
      eventsUntil("synced", lines);
      route("DELETE /v1/names/{}", "DELETE /v1/names/svc", "");
      eventsUntil("unregistered", lines);
    }
    route("DELETE /v1/locks/{}", "DELETE /v1/locks/door", "");
    route("DELETE /v1/lease", "DELETE /v1/lease", "");
    print("/v1 error", JsonParser.parseString(send("GET /v1/nothing", "").body()));
  }

  private static void eventsUntil(String last, Iterator<String> lines) {
    String event = "";
    while (true) {
      String line = lines.next();
      if (line.startsWith("event:")) {
        event = line.substring("event:".length()).strip();
        System.out.println("event GET /v1/watch " + event);
      } else if (line.startsWith("data:")) {
        print("GET /v1/watch " + event, JsonParser.parseString(line.substring("data:".length())));
        if (event.equals(last)) {
          return;
        }
      }
    }
  }

  private void commands() {
    print("roster workers fill-view", shop.roster("workers fill-view customer"));
    var fill = shop.admin().json("POST /worker-types/customer/fill-view", "");
    print("POST /worker-types/{}/fill-view", fill);
    for (var sweep : List.of("retry-all", "discard-all")) {
      var route = "POST /dead-letters/" + sweep;
      print(route, shop.admin().json(route + "?type=customer", ""));
      var command = "dead-letters " + sweep;
      print("roster " + command, shop.roster(command + " customer"));
    }
  }

  private JsonObject route(String route, String request, String body) {
    return print(route, succeed(request, body));
  }

  /** Repeats the request until it succeeds. */
  private JsonElement succeed(String request, String body) {
    var response =
        await(request)
            .pollDelay(Duration.ZERO)
            .atMost(Customer.DEADLINE)
            .until(() -> send(request, body), it -> it.status() / 100 == 2);
    return JsonParser.parseString(response.body());
  }

  private Response send(String request, String body) throws Exception {
    var response = HTTP.send(request(request, body), HttpResponse.BodyHandlers.ofString());
    return new Response(response.statusCode(), response.body());
  }

  private HttpRequest request(String request, String body) {
    var words = request.split(" ", 2);
    int port = shop.node().httpAddress().orElseThrow().getPort();
    var builder =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + words[1]))
            .method(words[0], HttpRequest.BodyPublishers.ofString(body))
            .header("Authorization", "Bearer " + token)
            .timeout(Customer.DEADLINE);
    return (lease.isEmpty() ? builder : builder.header("Roster-Lease", lease)).build();
  }

  private static JsonElement at(JsonElement json, String path) {
    JsonElement found = json;
    for (var key : path.split("/", -1)) {
      found = found.getAsJsonObject().get(key);
    }
    return found;
  }

  private static JsonObject print(String source, JsonElement json) {
    JsonKeys.of(source, json).forEach(System.out::println);
    return json.getAsJsonObject();
  }

  private record Response(int status, String body) {}
}
