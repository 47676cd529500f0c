package io.roster.node.http.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Sets;
import com.google.common.io.Closer;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.roster.core.identity.Pid;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.signal.ExitReason;
import io.roster.junit.internal.TemporaryDisk;
import io.roster.net.codec.MessageTypes;
import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.Certificates;
import io.roster.node.AdminRequests;
import io.roster.node.NodeMode;
import io.roster.node.RosterNode;
import io.roster.node.common.internal.json.JsonMessages;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.config.ClusterSecurity;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.http.internal.HttpFailure.Code;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.PortUser.Response;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.names.claim.Claim;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Names, locks and watches over HTTPS, and the description of the port. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class HttpRegistryIT {

  private static final List<Verb> VERBS = List.of(Verb.values());

  private Path tokens;
  private HttpClient client;
  private RosterNode node;
  private PortUser stranger;
  private PortUser user;

  /** {@link PortsWithVotersIT} repeats these tests in the other modes. */
  NodeMode mode() {
    return NodeMode.DEFAULT;
  }

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    tokens = Files.createFile(folder.resolve("tokens"));
    CertificateAuthority.in(folder.resolve("authority"))
        .issue("localhost", CertificateAuthority.Role.NODE, folder.resolve("node"));
    var certificates = Certificates.in(folder.resolve("node"));
    node =
        mode()
            .start(
                options("a").withSecurity(ClusterSecurity.DEFAULT.withCertificates(certificates)));
    client = HttpClient.newBuilder().sslContext(certificates.context()).build();
    stranger =
        new PortUser(
            client, "https://localhost:" + node.httpAddress().orElseThrow().getPort(), Map.of());
    user = userOf("*", VERBS);
  }

  @AfterAll
  void stop() {
    client.shutdownNow();
    node.close();
  }

  private NodeOptions options(String name) {
    return NodeOptions.loopback(name)
        .withStore("memory")
        .withHttp(InetAddress.getLoopbackAddress(), 0, tokens);
  }

  private PortUser userOf(String prefix, List<Verb> verbs) throws IOException {
    return stranger.withToken(HttpTokens.issue(tokens, "user", verbs, List.of(prefix), List.of()));
  }

  private static PortUser holder(PortUser user) {
    return user.with(
        "Roster-Lease", user.send("POST /v1/lease?ttlMs=3600000").get("lease").getAsString());
  }

  private static long acquire(PortUser holder, String path) {
    return holder.send("PUT /v1/" + path).get("fencingToken").getAsLong();
  }

  /** Each event as its name, followed by the name or code in its data. */
  private Stream<String> watch(PortUser user, String prefix) throws Exception {
    var response =
        client.send(
            user.build("GET /v1/watch?prefix=" + prefix, BodyPublishers.noBody()),
            BodyHandlers.ofInputStream());
    assertThat(response.headers().firstValue("Content-Type").orElseThrow())
        .startsWith("text/event-stream");
    return new Scanner(response.body(), UTF_8)
        .findAll("event: (\\w+)\ndata: (.*)\n\n")
        .map(
            event -> {
              var data = JsonParser.parseString(event.group(2)).getAsJsonObject();
              JsonElement subject = data.get(data.has("code") ? "code" : "name");
              return event.group(1) + (subject == null ? "" : " " + subject.getAsString());
            });
  }

  private static void expect(Iterator<String> events, String... expected) {
    for (String event : expected) {
      assertThat(events.next()).isEqualTo(event);
    }
  }

  @Test
  void metadata_at_the_limits_of_the_codec_is_stored_whole_or_refused() {
    PortUser holder = holder(user);
    var metadata = new JsonObject();
    for (int i = 0; i < 256; i++) {
      metadata.addProperty(Character.toString(0x100 + i) + (char) (0x9000 - 31 * i), "");
    }
    assertThat(holder.send("PUT /v1/names/hash", "{\"metadata\":" + metadata + "}").status())
        .isEqualTo(200);
    JsonObject tooMany = metadata.deepCopy();
    tooMany.addProperty(Character.toString(0x200) + (char) (0x9000 - 31 * 256), "");

    for (String odd :
        List.of(tooMany.toString(), "{\"\\ud800\":\"\"}", "{\"a\":\"\\udc00\"}", "{\"a\":null}")) {
      holder.send("PUT /v1/names/hash", "{\"metadata\":" + odd + "}").isRefusal(400, "bad_request");
    }

    assertThat(user.send("GET /v1/names/hash").get("metadata")).isEqualTo(metadata);
    assertThat(holder.send("DELETE /v1/lease").status()).isEqualTo(200);
  }

  @Test
  void only_a_post_can_override_its_method() {
    PortUser holder = holder(user);
    PortUser deleting = holder.with("X-HTTP-Method-Override", "DELETE");

    deleting.send("GET /v1/lease").isRefusal(400, "bad_request");
    deleting.send("PUT /v1/lease").isRefusal(400, "bad_request");
    holder.with("X-HTTP-Method-Override", "?").send("POST /v1/lease").isRefusal(400, "bad_request");
    assertThat(holder.send("PUT /v1/lease").status()).isEqualTo(200);

    assertThat(deleting.send("POST /v1/lease").status()).isEqualTo(200);
    holder.send("PUT /v1/lease").isRefusal(410, "lease_ended");
  }

  @Test
  void a_lease_owns_names_and_locks_until_it_ends() {
    PortUser first = holder(user);
    PortUser second = holder(user);
    assertThat(
            first
                .send("PUT /v1/names/own%2Fa", "{\"metadata\":{\"url\":\"é\"}}")
                .get("fencingToken")
                .getAsJsonPrimitive()
                .isString())
        .isTrue();
    assertThat(user.send("GET /v1/names/-?name=own/a").get("metadata"))
        .hasToString("{\"url\":\"é\"}");
    assertThat(first.send("PUT /v1/names/own%2Fa", "{\"metadata\":{\"load\":\"2\"}}").status())
        .isEqualTo(200);
    assertThat(user.send("GET /v1/names/own%2Fa").get("metadata")).hasToString("{\"load\":\"2\"}");
    long token = acquire(first, "locks/own");
    assertThat(acquire(first, "locks/own")).isEqualTo(token);
    second.send("PUT /v1/names/own%2Fa").isRefusal(409, "taken");
    second.send("PUT /v1/locks/own?waitMs=1").isRefusal(409, "taken");
    assertThat(first.send("PUT /v1/lease").status()).isEqualTo(200);

    assertThat(first.send("DELETE /v1/locks/own").status()).isEqualTo(200);
    assertThat(acquire(second, "locks/own?waitMs=60000")).isGreaterThan(token);
    assertThat(first.send("DELETE /v1/lease").status()).isEqualTo(200);
    assertThat(acquire(second, "names/own%2Fa?waitMs=60000")).isPositive();
    first.send("PUT /v1/lease").isRefusal(410, "lease_ended");
  }

  @Test
  void bad_input_for_a_lease_is_refused() {
    PortUser holder = holder(user);
    user.send("PUT /v1/lease").isRefusal(400, "bad_request");
    user.send("POST /v1/lease?ttlMs=10").isRefusal(400, "bad_request");
    user.send("POST /v1/lease", "{\"ttlMs\":60000}").isRefusal(400, "bad_request");
    user.with("Idempotency-Key", "k").send("POST /v1/lease").isRefusal(400, "key_unsupported");
    user.with("Roster-Lease", "guess").send("PUT /v1/lease").isRefusal(410, "lease_ended");
    for (String body :
        List.of(
            "{\"url\":\"x\"}",
            "{\"metadata\":{\"a\":[]}}",
            "{\"metadata\":{\"fence\":\"z\"}}",
            "{\"metadata\":{\"a\":\"" + "x".repeat(1024) + "\"}}")) {
      holder.send("PUT /v1/names/bad", body).isRefusal(400, "bad_request");
    }
    holder.send("PUT /v1/names/$lock%2Fbad").isRefusal(403, "forbidden");
    user.send("GET /v1/names/bad").isRefusal(404, "no_such_name");
  }

  @Test
  void a_large_group_is_listed_whole_and_in_order() throws Exception {
    List<Pid> pids =
        Stream.generate(() -> node.system().spawn(self -> self.receive(Void.class)))
            .limit(2_100)
            .toList();
    pids.reversed().forEach(it -> node.groups().join("large", it));

    assertThat(user.send("GET /v1/groups/large").get("members").getAsJsonArray())
        .map(it -> it.getAsJsonObject().get("pid").getAsString())
        .isEqualTo(pids.stream().map(Pid::toString).toList());
    pids.forEach(it -> node.system().exit(it, ExitReason.killed()));
  }

  @Test
  void a_token_finds_and_owns_only_what_has_its_prefix() throws Exception {
    PortUser holder = holder(user);
    List.of("list-a", "list-b1", "list-b2", "list-b3")
        .forEach(name -> acquire(holder, "names/" + name));
    Pid member = node.names().whereis("list-a").orElseThrow();
    node.groups().join("list-b", member);
    PortUser limited = holder(userOf("list-b", VERBS));

    Response page = limited.send("GET /v1/names?limit=2");
    assertThat(page.text()).contains("list-b1").doesNotContain("list-a", "list-b3");
    page = limited.send("GET /v1/names?limit=1&after=" + page.get("next").getAsString());
    assertThat(page.text()).contains("list-b3", "\"next\":null");
    assertThat(limited.send("GET /v1/groups/list-b").text()).contains(member.toString());
    for (String request :
        List.of(
            "GET /v1/names/",
            "GET /v1/names?prefix=",
            "GET /v1/watch?prefix=",
            "GET /v1/groups/",
            "PUT /v1/names/",
            "PUT /v1/locks/",
            "DELETE /v1/names/",
            "DELETE /v1/locks/")) {
      limited.send(request + "list-a").isRefusal(403, "forbidden");
    }
  }

  @Test
  void a_watch_has_a_snapshot_and_then_changes_until_its_token_is_revoked() throws Exception {
    PortUser holder = holder(user);
    acquire(holder, "names/w-hidden1");
    acquire(holder, "names/w-seen1");
    Path before = Files.copy(tokens, tokens.resolveSibling("before"));
    PortUser limited = userOf("w-seen", VERBS);
    try (var watch = watch(limited, "w-")) {
      Iterator<String> events = watch.iterator();
      expect(events, "snapshot", "registered w-seen1", "synced");
      acquire(holder, "names/w-hidden2");
      acquire(holder, "names/w-seen2");
      // A change of the snapshot's name may have been on its way when the watch began.
      events = Iterators.filter(events, it -> !it.equals("registered w-seen1"));
      expect(events, "registered w-seen2");
      holder.send("DELETE /v1/names/w-seen1");
      expect(events, "unregistered w-seen1");

      Files.move(before, tokens, StandardCopyOption.ATOMIC_MOVE);
      assertThat(Iterators.getLast(events)).isEqualTo("failure unauthorized");
    }
    limited.send("GET /v1/names").isRefusal(401, "unauthorized");
  }

  @Test
  void idle_connections_displace_each_other_but_no_watch() throws Exception {
    InetSocketAddress port = node.httpAddress().orElseThrow();
    try (var watch = watch(user, "kept");
        var sockets = Closer.create()) {
      Socket oldest = sockets.register(new Socket(port.getAddress(), port.getPort()));
      for (int i = 0; i < HttpSocket.UNTRUSTED_MAX + 50; i++) {
        sockets.register(new Socket(port.getAddress(), port.getPort()));
      }
      assertThat(oldest.getInputStream().read()).isEqualTo(-1);
      acquire(holder(user), "names/kept");
      expect(watch.iterator(), "snapshot", "synced", "registered kept");
    }
  }

  @Test
  void a_leaving_node_ends_its_watches() throws Exception {
    try (var other = RosterNode.start(options("b").withDrainTimeout(Duration.ofMinutes(5)));
        var watch =
            watch(
                new PortUser(
                    client,
                    "http://" + HostPort.of(other.httpAddress().orElseThrow()),
                    user.headers()),
                "")) {
      other.leave();
      expect(watch.iterator(), "snapshot", "synced", "failure unavailable");
    }
  }

  /** A second port of the node, which is never told that the node is ready. */
  private HttpPort startingPort() throws IOException {
    return startingPort(Duration.ZERO);
  }

  private HttpPort startingPort(Duration grace, String... voters) throws IOException {
    var messages = new JsonMessages(Map.of(), MessageTypes.standard());
    return new HttpPort(
        options("a").withQuorum(voters),
        node.system(),
        ByteBudget.of(node.system()),
        RegistryService.of(node.system()),
        new NodeMeters("a"),
        new MessageRoutes(node.system(), (NodeFleet) node.fleet(), _ -> false, messages),
        grace);
  }

  @Test
  void every_route_needs_a_token_with_its_verb_and_a_node_that_has_started() throws Exception {
    try (var port = startingPort()) {
      var early = new PortUser(client, "http://" + HostPort.of(port.address()), user.headers());
      for (HttpRoute route : port.routes) {
        String request = route.method().name() + " " + route.path().replaceAll("[{}]", "");
        stranger.send(request).isRefusal(401, "unauthorized");
        userOf("*", List.copyOf(Sets.complementOf(route.verbs())))
            .send(request)
            .isRefusal(403, "forbidden");
        early.send(request).isRefusal(503, "unavailable");
      }
    }
    assertThat(stranger.send("HEAD /v1/names").status()).isEqualTo(401);
    stranger.send("GET /members").isRefusal(401, "unauthorized");
  }

  @Test
  void admin_pages_of_names_and_locks_continue_behind_their_key_and_within_their_prefix() {
    PortUser holder = holder(user);
    for (String kind : List.of("names", "locks")) {
      for (String name : List.of("zo9", "zp3", "zp1", "zp2", "zq0")) {
        acquire(holder, kind + "/" + name);
      }

      assertThat(adminPage(kind + "?prefix=zp&limit=2&after=a")).containsExactly("zp1", "zp2");
      assertThat(adminPage(kind + "?prefix=zp&limit=2&after=zp2")).containsExactly("zp3");
      assertThat(adminPage(kind + "?filter=zp3&limit=1")).containsExactly("zp3");
      assertThat(adminPage(kind)).containsSequence("zo9", "zp1", "zp2", "zp3", "zq0");
    }
    assertThat(adminPage("names?prefix=" + Claim.LOCK_PREFIX)).isEmpty();
  }

  private List<String> adminPage(String query) {
    Response page =
        PortUser.of(client, node.adminAddress())
            .withToken(AdminRequests.token(node))
            .send("GET /" + query);
    assertThat(page.status()).isEqualTo(200);
    return groups("\"(?:name|lock)\": ?\"(.*?)\"", page.text());
  }

  @Test
  void prometheus_gets_the_targets_that_its_token_allows() throws Exception {
    for (String name : List.of("sd.a", "sd.b")) {
      holder(user)
          .send("PUT /v1/names/" + name, "{\"metadata\":{\"address\":\"h:1\"}}")
          .get("fencingToken");
    }
    try (var port = startingPort(Duration.ZERO)) {
      port.serveWhen(() -> true, () -> true);
      var reader =
          new PortUser(
              client,
              "http://" + HostPort.of(port.address()),
              userOf("sd.a", List.of(Verb.FIND)).headers());

      assertThat(reader.send("GET /v1/prometheus?prefix=sd.").text().replace('"', '\''))
          .isEqualTo(
              "[{'targets':['h:1'],'labels':{'__meta_roster_name':'sd.a','address':'h:1'}}]");
      assertThat(reader.send("GET /v1/prometheus?prefix=sd.ab").text()).isEqualTo("[]");
      reader.send("GET /v1/prometheus?prefix=sd.b").isRefusal(403, "forbidden");
    }
  }

  @Test
  void with_voters_a_renewal_does_not_wait_until_the_node_is_ready() throws Exception {
    try (var port = startingPort(Duration.ZERO, "a")) {
      var early =
          new PortUser(client, "http://" + HostPort.of(port.address()), holder(user).headers());

      assertThat(early.send("PUT /v1/lease").status()).isEqualTo(200);
      early.send("PUT /v1/locks/early").isRefusal(503, "unavailable");
    }
  }

  @Test
  void names_are_served_before_the_node_reaches_its_workers_but_messages_are_not()
      throws Exception {
    try (var port = startingPort(Duration.ZERO, "a")) {
      port.serveWhen(() -> true, () -> false);
      var verbs = List.of(Verb.FIND, Verb.CALL, Verb.CAST);
      var early =
          new PortUser(
              client, "http://" + HostPort.of(port.address()), userOf("early", verbs).headers());

      assertThat(early.send("GET /v1/names").status()).isEqualTo(200);
      early.send("POST /v1/names/early/Add", "{}").isRefusal(503, "unavailable");
    }
  }

  @Test
  void a_node_that_has_just_started_gives_prometheus_no_list() throws Exception {
    try (var port = startingPort(Duration.ofHours(1))) {
      port.serveWhen(() -> true, () -> true);
      var reader = new PortUser(client, "http://" + HostPort.of(port.address()), user.headers());

      assertThat(reader.send("GET /v1/names").status()).isEqualTo(200);
      reader.send("GET /v1/prometheus").isRefusal(503, "unavailable");
    }
  }

  @Test
  void an_event_source_gets_a_temporary_refusal_as_an_event() throws Exception {
    try (var port = startingPort()) {
      var early =
          new PortUser(client, "http://" + HostPort.of(port.address()), user.headers())
              .with("Accept", "text/event-stream");

      try (var events = watch(early, "")) {
        assertThat(events).containsExactly("failure unavailable");
      }
      early.send("GET /v1/names").isRefusal(503, "unavailable");
      early.withToken("wrong").send("GET /v1/watch").isRefusal(401, "unauthorized");
    }
  }

  @Test
  void a_wait_ends_with_its_connection() throws Exception {
    PortUser first = holder(user);
    acquire(first, "locks/abandoned");
    InetSocketAddress port = node.httpAddress().orElseThrow();
    for (var sockets :
        List.of(SocketFactory.getDefault(), client.sslContext().getSocketFactory())) {
      try (Socket socket = sockets.createSocket(port.getAddress(), port.getPort())) {
        var request = new StringBuilder("PUT /v1/locks/abandoned?waitMs=60000 HTTP/1.1\r\n");
        holder(user)
            .with("Host", "localhost")
            .headers()
            .forEach((name, value) -> request.append(name + ": " + value + "\r\n"));
        socket.getOutputStream().write((request + "\r\n").getBytes(UTF_8));
        socket.shutdownOutput();

        assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
            .doesNotContain("taken");
      }
    }
    first.send("DELETE /v1/locks/abandoned");
    acquire(holder(user), "locks/abandoned?waitMs=60000");
  }

  @Test
  void a_consistent_lookup_needs_voters() {
    acquire(holder(user), "names/current");

    // See "Consistent lookups" in docs/registry/modes.md.
    var reply = user.send("GET /v1/names/current?consistent=true");
    if (mode() == NodeMode.DEFAULT) {
      reply.isRefusal(400, "bad_request");
    } else {
      assertThat(reply.status()).isEqualTo(200);
    }
    user.send("GET /v1/names/current?consistent=yes").isRefusal(400, "bad_request");
    assertThat(user.send("GET /v1/names/current?consistent=false").status()).isEqualTo(200);
  }

  @Test
  void a_voter_answers_a_consistent_lookup() throws Exception {
    try (var voter = RosterNode.start(TemporaryDisk.ifVoter(options("v").withQuorum("v")))) {
      var reader =
          new PortUser(
              client, "http://" + HostPort.of(voter.httpAddress().orElseThrow()), user.headers());
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () ->
                  reader.send("GET /v1/names/free?consistent=true").isRefusal(404, "no_such_name"));
    }
  }

  @Test
  void the_documented_longest_wait_is_at_most_half_of_the_timeout_of_nginx() {
    JsonObject file = user.send("GET /v1/openapi.json").json();
    assertThat(at(file, "#/components/parameters/waitMs/schema/maximum").getAsInt())
        .isLessThanOrEqualTo(30_000);
  }

  @Test
  void the_openapi_file_has_exactly_the_routes_verbs_parameters_and_codes() throws Exception {
    JsonObject file = user.send("GET /v1/openapi.json").json();
    var described = new ArrayList<String>();
    file.getAsJsonObject("paths")
        .asMap()
        .forEach(
            (path, methods) ->
                methods
                    .getAsJsonObject()
                    .asMap()
                    .forEach(
                        (method, operation) -> {
                          assertThat(parameters(file, operation, "path"))
                              .isEqualTo(groups("\\{(\\w+)}", path));
                          described.add(
                              method
                                  + path
                                  + at(operation, "#/x-verbs")
                                  + ImmutableSortedSet.copyOf(
                                      parameters(file, operation, "query")));
                        }));
    try (var port = startingPort()) {
      assertThat(port.routes)
          .map(
              it ->
                  Ascii.toLowerCase(it.method().name())
                      + it.path()
                      + PortRequest.JSON.toJson(it.verbs())
                      + ImmutableSortedSet.copyOf(
                          Iterables.concat(it.query(), groups("\\{(id|name|group)}", it.path()))))
          .containsExactlyInAnyOrderElementsOf(described);
    }
    assertThat(at(file, "#/components/schemas/Failure/properties/code/enum"))
        .hasToString(Ascii.toLowerCase(PortRequest.JSON.toJson(Code.values())));
    assertThat(groups("\"(#/.*?)\"", file.toString()))
        .isNotEmpty()
        .allMatch(reference -> at(file, reference).isJsonObject());
  }

  @Test
  void the_openapi_file_has_servers_and_a_name_for_each_type_that_a_generator_creates() {
    JsonObject file = user.send("GET /v1/openapi.json").json();
    var schemas = file.getAsJsonObject("components").remove("schemas").getAsJsonObject();
    schemas
        .asMap()
        .forEach((name, schema) -> file.add(name, schema.getAsJsonObject().get("properties")));

    assertThat(file.getAsJsonArray("servers")).isNotEmpty();
    assertThat(file.toString()).doesNotContain("\"properties\"");
  }

  private static List<String> parameters(JsonObject file, JsonElement operation, String place) {
    return at(operation, "#/parameters").getAsJsonArray().asList().stream()
        .map(it -> at(file, at(it, "#/$ref").getAsString()))
        .filter(it -> at(it, "#/in").getAsString().equals(place))
        .map(it -> at(it, "#/name").getAsString())
        .toList();
  }

  private static JsonElement at(JsonElement root, String pointer) {
    JsonElement found = root;
    for (String key : groups("/([^/]+)", pointer)) {
      found = requireNonNull(found.getAsJsonObject().get(key), pointer);
    }
    return found;
  }

  private static List<String> groups(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(it -> it.group(1)).toList();
  }
}
