package io.roster.node.http.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Timestamp;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.StartOptions;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.net.rpc.RemoteFunction;
import io.roster.node.AdminRequests;
import io.roster.node.RosterNode;
import io.roster.node.cli.Main;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.PortUser.Response;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerType;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls and casts through node a, to workers and servers on node b. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class HttpCallsIT {

  private static final String PATIENT = "?timeoutMs=60000";
  private static final List<String> ALL = List.of("*");

  sealed interface Message {}

  record Pay(int cents, ReplyTo<Outcome> reply) implements Message {}

  record Refund(int cents, ReplyTo<Outcome> reply) implements Message {}

  record Tip(int cents) implements Message {}

  record Total(ReplyTo<Integer> reply) implements Message {}

  record Ratio(ReplyTo<Double> reply) implements Message {}

  record Opened(ReplyTo<Timestamp> reply) implements Message {}

  record Fail(ReplyTo<Integer> reply) implements Message {}

  record Hold(ReplyTo<Integer> reply) implements Message {}

  record Foreign(ReplyTo<Integer> reply) {}

  sealed interface Outcome {}

  record Accepted(int cents) implements Outcome {}

  record Declined(int cents) implements Outcome {}

  record Till(BlockingQueue<Hold> held) implements GenServer<Integer, Message> {
    @Override
    public Init<Integer> init(ProcessContext self) {
      return Init.ok(0);
    }

    @Override
    public Next<Integer> handle(Message message, Integer total) {
      switch (message) {
        case Pay(int cents, var reply) -> {
          reply.reply(new Accepted(cents));
          return Next.proceed(total + cents);
        }
        case Tip(int cents) -> {
          return Next.proceed(total + cents);
        }
        case Refund(int cents, var reply) -> reply.reply(new Declined(cents));
        case Total(var reply) -> reply.reply(total);
        case Ratio(var reply) -> reply.reply(Double.NaN);
        case Opened(var reply) -> reply.reply(Timestamp.newBuilder().setSeconds(1).build());
        case Fail _ -> {
          return Next.stop(ExitReason.normal(), total);
        }
        case Hold hold -> held.add(hold);
      }
      return Next.proceed(total);
    }
  }

  private final BlockingQueue<Hold> held = new LinkedBlockingQueue<>();
  private final RosterModule module =
      context ->
          context
              .message("till", Message.class)
              .message("foreign", Foreign.class)
              .function(
                  new RemoteFunction<>("time", Long.class, Timestamp.class),
                  seconds -> Timestamp.newBuilder().setSeconds(seconds).build())
              .worker(WorkerType.perId("till", Till.class, _ -> new Till(held)).withExactlyOnce())
              .worker(
                  WorkerType.of("safe", Till.class, String.class, (_, _) -> new Till(held))
                      .withExactlyOnce())
              .worker(WorkerType.perId("plain", Till.class, _ -> new Till(held)));
  private final HttpClient client = HttpClient.newHttpClient();
  private Path tokens;
  private RosterNode a;
  private RosterNode b;
  private PortUser user;
  private PortUser admin;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    tokens = folder.resolve("tokens");
    String token = HttpTokens.issue(tokens, "all", List.of(Verb.values()), ALL, ALL);
    b = RosterNode.start(options("b"), module);
    a =
        RosterNode.start(
            options("a").withSeeds(List.of(HostPort.of(b.gossipAddress()))).withWeight(0), module);
    user = PortUser.of(client, a.httpAddress().orElseThrow()).withToken(token);
    admin = PortUser.of(client, a.adminAddress()).withToken(AdminRequests.token(a));
  }

  private NodeOptions options(String name) {
    return NodeOptions.loopback(name)
        .withStore("memory")
        .withHttp(InetAddress.getLoopbackAddress(), 0, tokens);
  }

  @AfterAll
  void stop() {
    client.shutdownNow();
    a.close();
    b.close();
  }

  private static Response post(PortUser user, String path, String body) {
    return user.send("POST /v1/" + path + PATIENT, body);
  }

  private int total(String path) {
    return post(user, path + "/till.Total", "").get("reply").getAsInt();
  }

  @Test
  @Tag("slow")
  void both_ports_find_a_name_that_another_node_has_just_registered() {
    for (int i = 0; i < 600; i++) {
      String name = "new" + i;
      Pid owner = b.system().start(new Till(held)).pid().orElseThrow();
      // A steady flow of changes makes the node delay them.
      for (int j = 0; j < 10; j++) {
        var _ = b.names().register(name + "." + j, owner);
      }
      var _ = b.names().register(name, owner);
      Response response =
          switch (i % 5) {
            case 0 -> post(user, "names/" + name + "/till.Total", "");
            case 1 -> post(user, "names/" + name + "/till.Tip/cast", "{\"cents\":1}");
            case 2 -> user.send("GET /v1/names/" + name);
            case 3 ->
                admin.send("POST /names/" + name + "/call?timeout=60000&type=till.Total", "{}");
            default -> admin.send("GET /names/" + name);
          };
      assertThat(response.status()).as(response.text()).isBetween(200, 202);
      b.system().exit(owner, ExitReason.killed());
    }
  }

  private void serve(String name) {
    b.names()
        .register(
            name, b.system().start(new Till(held), StartOptions.named(name)).pid().orElseThrow());
    assertThat(a.names().await(name, Duration.ofMinutes(1))).isPresent();
  }

  @Test
  void calls_and_casts_reach_workers_global_names_and_local_names() {
    serve("svc/é +%");
    serve("local");
    for (String path :
        List.of(
            "workers/plain/1",
            "names/till%2F1",
            "names/svc%2F%C3%A9%20+%25",
            "nodes/b/names/local")) {
      assertThat(post(user, path + "/till.Pay", "{\"cents\":5}").get("reply"))
          .hasToString("{\"Accepted\":{\"cents\":5}}");
      assertThat(post(user, path + "/till.Tip/cast", "{\"cents\":2}").status()).isEqualTo(202);
      await().atMost(Duration.ofMinutes(1)).until(() -> total(path) == 7);
    }
    assertThat(
            user.with("Content-Type", "text/plain; charset=ISO-8859-1")
                .send("POST /v1/names/-/till.Total" + PATIENT + "&name=svc/%C3%A9+%2B%25")
                .get("reply"))
        .hasToString("7");
    assertThat(post(user, "workers/plain/1/Ratio", "").get("reply").getAsString()).isEqualTo("NaN");
  }

  @Test
  void a_key_applies_one_request_once_through_any_node_and_route() throws Exception {
    var _ = a.fleet().start(new ProcessName("vault"), "safe", "");
    await().atMost(Duration.ofMinutes(1)).until(() -> a.names().whereis("vault").isPresent());
    PortUser keyed = user.with("Idempotency-Key", "k");
    PortUser rotated =
        PortUser.of(client, b.httpAddress().orElseThrow())
            .withToken(HttpTokens.issue(tokens, "all", List.of(Verb.CALL), ALL, ALL))
            .with("Idempotency-Key", "\"k\"");
    PortUser other =
        keyed.withToken(HttpTokens.issue(tokens, "other", List.of(Verb.CALL), ALL, ALL));
    Map.of("workers/till/k", "names/till%2Fk", "workers/safe/vault", "names/vault")
        .forEach(
            (worker, name) -> {
              Response first = post(keyed, worker + "/Pay", "{\"cents\":5}");
              assertThat(post(rotated, name + "/till.Pay", "{ \"cents\": 5 }")).isEqualTo(first);
              post(keyed, worker + "/Pay", "{\"cents\":6}").isRefusal(422, "key_reused");
              post(keyed, worker + "/Refund", "{\"cents\":5}").isRefusal(422, "key_reused");
              assertThat(total(worker)).isEqualTo(5);
              assertThat(post(other, worker + "/Pay", "{\"cents\":5}")).isEqualTo(first);
              assertThat(total(worker)).isEqualTo(10);
            });
  }

  sealed interface Newer {
    record Pay(int cents, ReplyTo<Outcome> reply, String note) implements Newer {}
  }

  record NewerTill() implements GenServer<Integer, Newer> {
    @Override
    public Init<Integer> init(ProcessContext self) {
      return Init.ok(0);
    }

    @Override
    public Next<Integer> handle(Newer message, Integer total) {
      var pay = (Newer.Pay) message;
      pay.reply().reply(new Accepted(total + pay.cents()));
      return Next.proceed(total + pay.cents());
    }
  }

  @Test
  void a_repeat_is_recognised_although_only_one_of_its_nodes_knows_a_field() throws Exception {
    var newer = WorkerType.perId("till", NewerTill.class, _ -> new NewerTill()).withExactlyOnce();
    try (var fresh = RosterNode.start(options("fresh"), newer);
        var stale =
            RosterNode.start(
                options("stale")
                    .withSeeds(List.of(HostPort.of(fresh.gossipAddress())))
                    .withWeight(0),
                module)) {
      Function<RosterNode, PortUser> at =
          node ->
              new PortUser(
                      client,
                      "http://" + HostPort.of(node.httpAddress().orElseThrow()),
                      user.headers())
                  .with("Idempotency-Key", "k");
      String path = "workers/till/noted/Pay";
      String body = "{\"cents\":5,\"note\":\"tip\"}";

      var first = post(at.apply(fresh), path, body).get("reply");

      assertThat(post(at.apply(stale), path, body).get("reply")).isEqualTo(first);
      post(at.apply(fresh), path, body.replace("tip", "fee")).isRefusal(422, "key_reused");
    }
  }

  @Test
  void a_key_is_refused_where_it_cannot_work() {
    serve("server");
    PortUser keyed = user.with("Idempotency-Key", "k");
    for (String path :
        List.of(
            "workers/plain/n/Pay",
            "workers/till/n/Tip/cast",
            "names/server/till.Pay",
            "nodes/b/names/x/till.Pay")) {
      post(keyed, path, "{\"cents\":1}").isRefusal(400, "key_unsupported");
    }
    post(user.with("Idempotency-Key", "k".repeat(256)), "workers/till/n/Total", "")
        .isRefusal(400, "bad_request");
    assertThat(total("workers/plain/n") + total("workers/till/n")).isZero();
  }

  @Test
  void a_call_of_the_wrong_type_is_refused_and_leaves_its_key_free() {
    serve("typed");
    Response refused = post(user, "names/typed/foreign", "");
    refused.isRefusal(400, "bad_request");
    assertThat(refused.text()).contains(Foreign.class.getName());
    for (int i = 0; i < 2; i++) {
      admin
          .with("Idempotency-Key", "k")
          .send("POST /names/till%2Ftyped/call?type=foreign&timeout=60000")
          .isRefusal(409, "bad_request");
    }
    assertThat(total("workers/till/typed")).isZero();
  }

  @Test
  void bad_input_is_refused_before_anything_runs() {
    String till = "workers/till/bad";
    post(user, till + "/Pay", "{\"cents\":1.5}").isRefusal(400, "bad_request");
    post(user, till + "/Pay", "[".repeat(10_000)).isRefusal(400, "bad_request");
    post(user, till + "/Tip", "{\"cents\":1}").isRefusal(400, "bad_request");
    post(user, till + "/Pay/cast", "{\"cents\":1}").isRefusal(400, "bad_request");
    post(user, till + "/foreign", "").isRefusal(404, "no_such_type");
    post(user, "workers/none/1/Total", "").isRefusal(404, "no_such_type");
    post(user, "nothing", "").isRefusal(404, "no_such_route");
    for (String id : List.of("x".repeat(300), "%0A", "%FF", "%00")) {
      post(user, "workers/till/" + id + "/Total", "").isRefusal(400, "bad_request");
    }
    for (String query :
        List.of("timeout=5", "timeoutMs=0", "timeoutMs=1s", "timeoutMs=9&timeoutMs=9")) {
      user.send("POST /v1/" + till + "/Pay?" + query, "{\"cents\":1}")
          .isRefusal(400, "bad_request");
    }
    assertThat(total(till)).isZero();
  }

  @Test
  void a_connection_that_ends_after_a_malformed_request_says_so() throws Exception {
    var address = a.httpAddress().orElseThrow();
    try (var socket = new Socket(address.getAddress(), address.getPort())) {
      socket
          .getOutputStream()
          .write("POST /v1/names/%00/x HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(UTF_8));

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .contains("bad_request", "Connection: close");
    }
  }

  @Test
  void a_failure_says_whether_the_call_may_have_run() throws Exception {
    serve("failing");
    post(user, "names/nobody/till.Total", "").isRefusal(404, "no_such_name");
    post(user, "nodes/b/names/nobody/till.Total", "").isRefusal(404, "no_such_name");
    post(user, "nodes/z/names/failing/till.Total", "").isRefusal(503, "unavailable");
    a.system().start(new Till(new LinkedBlockingQueue<>()), StartOptions.named("silent"));
    user.send("POST /v1/nodes/a/names/silent/till.Hold?timeoutMs=20")
        .isFailure(504, "timeout", true);
    post(user, "names/failing/till.Fail", "").isFailure(500, "process_failed", true);
  }

  @Test
  void a_token_is_limited_to_its_verbs_prefixes_and_messages() throws Exception {
    PortUser shop =
        user.withToken(
            HttpTokens.issue(
                tokens,
                "shop",
                List.of(Verb.CALL),
                List.of("till/shop-"),
                List.of("till.Total", "till.Tip")));
    assertThat(post(shop, "workers/till/shop-1/Total", "").get("reply")).hasToString("0");
    for (String path :
        List.of(
            "workers/till/shop-1/Pay",
            "workers/till/shop-1/Tip/cast",
            "workers/till/bank/Total",
            "names/till%2Fbank/till.Total",
            "nodes/b/names/local/till.Total")) {
      post(shop, path, "{\"cents\":1}").isRefusal(403, "forbidden");
    }
    for (String path :
        List.of(
            "names/$lock%2Fx",
            "nodes/a/names/$rpc", "nodes/a/names/roster", "nodes/a/names/roster.gossip")) {
      post(user, path + "/till.Total", "").isRefusal(403, "forbidden");
    }
    post(user.withToken("guess"), "workers/till/1/Total", "").isRefusal(401, "unauthorized");
  }

  @Test
  void bodies_have_a_limit_and_count_in_the_budget() throws Exception {
    var tooLong =
        BodyPublishers.fromPublisher(
            BodyPublishers.ofString(" ".repeat(RequestBody.BYTES_MAX + 1)));
    user.send("POST /v1/workers/till/1/Total", tooLong).isRefusal(413, "too_large");

    serve("slow");
    var pending =
        CompletableFuture.supplyAsync(
            () -> post(user, "names/slow/till.Hold", " ".repeat(RequestBody.BYTES_MAX)));
    Hold hold = held.take();
    ByteBudget budget = ByteBudget.of(a.system());
    long limit = budget.usage(0).limitBytes();
    budget.setLimit(RequestBody.BYTES_MAX);
    try {
      post(user, "names/slow/till.Hold", "").isRefusal(503, "overloaded");
      post(user, "names/nobody/till.Pay", "{\"cents\":1}").isRefusal(404, "no_such_name");
    } finally {
      budget.setLimit(limit);
      hold.reply().reply(1);
    }
    assertThat(pending.get().get("reply")).hasToString("1");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> budget.usage(0).usedBytes() < RequestBody.BYTES_MAX);
  }

  @Test
  void a_refusal_before_the_body_says_that_the_connection_closes() throws Exception {
    var port = a.httpAddress().orElseThrow();
    try (var socket = new Socket(port.getAddress(), port.getPort())) {
      socket
          .getOutputStream()
          .write("POST /v1/lease HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n".getBytes(UTF_8));
      assertThat(socket.getInputStream()).asString(UTF_8).contains("401", "Connection: close");
    }
  }

  @Test
  void a_leaving_node_answers_its_calls_and_refuses_new_ones() throws Exception {
    try (var c = RosterNode.start(options("c").withDrainTimeout(Duration.ofMinutes(2)), module)) {
      c.system().start(new Till(held), StartOptions.named("till"));
      var atC =
          new PortUser(
              client, "http://" + HostPort.of(c.httpAddress().orElseThrow()), user.headers());
      var pending =
          CompletableFuture.supplyAsync(() -> post(atC, "nodes/c/names/till/till.Hold", ""));
      Hold hold = held.take();
      Thread.startVirtualThread(c::leave);
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () -> post(atC, "nodes/c/names/till/till.Total", "").isRefusal(503, "unavailable"));
      hold.reply().reply(3);
      assertThat(pending.get().get("reply")).hasToString("3");
    }
  }

  private static Response call(PortUser admin, String name, String type, String body) {
    return admin.send("POST /names/" + name + "/call?timeout=60000&type=till." + type, body);
  }

  @Test
  void both_ports_and_the_command_give_standard_protobuf_json() {
    String request = "POST /v1/workers/plain/json/Opened" + PATIENT;
    String standard = "\"1970-01-01T00:00:01Z\"";
    assertThat(user.send(request).get("reply")).hasToString(standard);
    assertThat(call(admin, "plain%2Fjson", "Opened", "{}").text())
        .isEqualTo("{\"reply\":" + standard + "}");
    assertThat(user.send(request + "&protobuf=standard").get("reply")).hasToString(standard);
    user.send(request + "&protobuf=other").isRefusal(400, "bad_request");

    var text = new StringWriter();
    var out = new PrintWriter(text);
    String command =
        "call plain/json till.Opened --timeout 60000 --protobuf standard --admin "
            + HostPort.of(a.adminAddress());
    assertThat(Main.run(out, out, command.split(" "))).as("%s", text).isZero();
    assertThat(text.toString().strip()).isEqualTo(standard);
  }

  @Test
  void a_result_without_a_standard_form_says_that_the_function_has_run() {
    String request = "POST /nodes/b/functions/time?timeout=60000&protobuf=standard";
    assertThat(admin.send(request, "1").get("result")).hasToString("\"1970-01-01T00:00:01Z\"");

    Response beyondYear9999 = admin.send(request, "999999999999");

    assertThat(beyondYear9999.status()).isEqualTo(409);
    assertThat(beyondYear9999.toString()).contains("time ran, but");
  }

  @Test
  void the_admin_port_keeps_its_reply_and_adds_variants_and_codes() {
    Response declined = call(admin, "plain%2Fadmin", "Refund", "{\"cents\":5}");
    assertThat(declined.get("reply")).hasToString("{\"cents\":5}");
    assertThat(declined.get("typedReply")).hasToString("{\"Declined\":{\"cents\":5}}");
    assertThat(call(admin, "plain%2Fadmin", "Ratio", "").get("reply").getAsString())
        .isEqualTo("NaN");
    call(admin, "nobody", "Total", "").isRefusal(409, "no_such_name");
    serve("ending");
    call(admin, "ending", "Fail", "").isFailure(409, "process_failed", true);
  }

  @Test
  void the_admin_port_applies_a_key_where_it_can_and_refuses_it_for_another_message() {
    PortUser keyed = admin.with("Idempotency-Key", "k".repeat(300));
    for (String body : List.of("{\"cents\":5}", "{ \"cents\": 5 }")) {
      assertThat(call(keyed, "till%2Fop", "Pay", body).get("exactlyOnce")).hasToString("true");
      assertThat(call(keyed, "plain%2Fop", "Pay", body).get("exactlyOnce")).hasToString("false");
    }
    call(keyed, "till%2Fop", "Pay", "{\"cents\":1}").isFailure(409, "key_reused", false);
    assertThat(total("workers/till/op")).isEqualTo(5);
    assertThat(total("workers/plain/op")).isEqualTo(10);
  }
}
