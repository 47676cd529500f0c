package io.roster.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.cli.Main;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** JSON arguments, filters and pages, and {@code doctor}, with real nodes. */
@Timeout(180)
class OperatorCommandsIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  record Add(String item, int count, Optional<String> note, ReplyTo<String> replyTo) {}

  record Cart(String id) implements Worker<Integer, Add> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Add add, Integer count) {
      add.replyTo().reply(id + " " + add.item() + " " + (count + add.count()));
      return Next.proceed(count + add.count());
    }
  }

  private static final WorkerType<Integer, Add, String> CART =
      WorkerType.perId("cart", Cart.class, it -> new Cart(it.id()))
          .withIdleTimeout(Duration.ofHours(1));

  @TempDir private static Path folder;
  private static RosterNode node;

  @BeforeAll
  static void start() throws Exception {
    node = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), CART);
    assertThat(node.awaitReady(TIMEOUT)).isTrue();
    for (String id : List.of("list-1", "list-2", "list-3")) {
      assertThat(call(id, "{\"item\":\"book\",\"count\":1}")).endsWith("book 1\"");
      var member = node.system().spawn(self -> self.receive(_ -> false));
      var _ = node.groups().join(id, member);
      var _ = node.groups().join("staff", member);
      var _ = node.topics().subscribe(id, member);
      var _ = node.locks().lock(id, TIMEOUT).orElseThrow();
    }
  }

  @AfterAll
  static void stop() {
    node.crash();
  }

  @Test
  void a_number_that_does_not_fit_is_refused_and_creates_no_worker() {
    assertThat(call("big", "{\"item\":\"book\",\"count\":99999999999}"))
        .contains("at count: expected a whole number")
        .endsWith("exit 1");
    assertThat(node.exists(CART, "big")).isFalse();
  }

  @Test
  void json_is_read_from_a_file_in_any_unicode_encoding() throws IOException {
    String json = "{\r\n  \"item\": \"thé\",\r\n  \"count\": 1\r\n}\r\n";

    assertThat(call("file", file(json.getBytes(UTF_8)))).isEqualTo("\"file thé 1\"");
    assertThat(call("file", file(("\uFEFF" + json).getBytes(UTF_8)))).isEqualTo("\"file thé 2\"");
    assertThat(call("file", file(json.getBytes(UTF_16)))).isEqualTo("\"file thé 3\"");
  }

  @Test
  void a_file_that_cannot_be_used_is_bad_usage() throws IOException {
    assertThat(call("bad", file("\n{\"item\":\"thé\"}".getBytes(ISO_8859_1))))
        .contains("Latin-1", folder.toString())
        .endsWith("exit 2");
    assertThat(call("bad", file(new byte[0]))).endsWith("got: nothing\nexit 2");
    assertThat(call("bad", "--file=" + folder.resolve("none"))).endsWith("none\nexit 2");
    assertThat(call("bad", "{} " + file(new byte[0]))).endsWith("got: both\nexit 2");
  }

  @Test
  void the_route_decodes_unicode_and_refuses_other_bytes() throws Exception {
    String json = "{\"item\":\"thé\",\"count\":1}";
    String query = "/call?type=cart&timeout=60000";

    assertThat(post("/names/cart%2Fweb" + query, json.getBytes(UTF_16))).contains("web thé 1");
    assertThat(post("/names/cart%2Fweb" + query, json.getBytes(ISO_8859_1)))
        .startsWith("400")
        .contains("Latin-1");
    assertThat(post("/names/cart%2Fzo%EB" + query, json.getBytes(UTF_8))).startsWith("400");
  }

  @Test
  void under_an_ascii_locale_the_script_reads_an_id_and_standard_input_as_utf_8() throws Exception {
    Path home = folder.resolve("archive");
    Files.createDirectories(home.resolve("bin"));
    Files.createDirectories(home.resolve("lib"));
    for (String file : new String[] {"aot-cache.sh", "start-java.sh"}) {
      Files.copy(root().resolve("deploy/src/image/bin/" + file), home.resolve("lib/" + file));
    }
    Files.copy(root().resolve("deploy/registry-app/src/roster"), home.resolve("bin/roster"));
    // This java skips the options of the script, and runs the six arguments with our classes.
    Files.writeString(
        home.resolve("bin/java"),
        "#!/bin/sh\nshift $(($# - 6))\nexec \"$JAVA\" " + Main.class.getName() + " \"$@\"\n");
    assertThat(home.resolve("bin/java").toFile().setExecutable(true)).isTrue();

    assertThat(callZoe("ROSTER_AOT=off JAVA_HOME=archive bash archive/bin/roster"))
        .isEqualTo("\"zoë thé 1\"");
    assertThat(callZoe("\"$JAVA\" " + Main.class.getName()))
        .satisfiesAnyOf(
            output -> assertThat(output).contains("in argument 2", "LC_ALL=C.UTF-8"),
            output -> assertThat(output).isEqualTo("\"zoë thé 2\"")); // macOS
  }

  @ParameterizedTest
  @CsvSource({
    "workers --prefix cart/list-, name",
    "workers --filter list- --where type=cart, name",
    "names --prefix cart/list-, name",
    "ps --filter cart/list-, pid",
    "groups --prefix list-, group",
    "groups staff, pid",
    "topics --prefix list-, topic",
    "locks --where node=a --prefix list-, lock"
  })
  void a_list_is_filtered_and_continued(String command, String column) {
    eventually(() -> assertThat(pages(command, column)).hasSize(3).doesNotHaveDuplicates());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      conflicts --only names  | "names":[]
      conflicts --only states | "states":[]
      dead-letters            | []
      keys                    | "nodes":[]
      members                 | "members":[]
      moves                   | []
      nodes                   | []
      rpc                     | []
      rpc types               | []
      types                   | []
      """)
  void the_other_lists_have_filters_too(String command, String empty) {
    eventually(() -> assertThat(run(command + " --filter=nothing --json")).contains(empty));
    eventually(
        () -> assertThat(run(command + " --where colour=red")).contains("one of the columns"));
  }

  @Test
  void doctor_names_a_dead_node() throws Exception {
    try (var a = RosterNode.start(NodeOptions.loopback("a").withStore("memory"))) {
      var b =
          RosterNode.start(
              NodeOptions.loopback("b", HostPort.of(a.gossipAddress())).withStore("memory"));
      try {
        await().atMost(TIMEOUT).until(() -> run(a, "members --prefix b").contains("alive"));
      } finally {
        b.crash();
      }

      eventually(
          () ->
              assertThat(run(a, "doctor"))
                  .containsPattern("no dead nodes +WRONG +1 .*: b;")
                  .endsWith("exit 1"));
      eventually(
          () ->
              assertThat(run(a, "doctor --gone b")).containsPattern("no dead nodes +ok .*gone: b"));
    }
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().pollDelay(Duration.ZERO).atMost(TIMEOUT).ignoreExceptions().untilAsserted(assertion);
  }

  /** Follows the hints of a command, two rows at a time. */
  private static List<String> pages(String command, String column) {
    var values = new ArrayList<String>();
    String after = "";
    for (int size : List.of(2, 1)) {
      List<String> lines = run(command + " --json --limit 2" + after).lines().toList();
      List<JsonElement> rows = JsonParser.parseString(lines.getFirst()).getAsJsonArray().asList();
      assertThat(rows).hasSize(size);
      assertThat(lines).hasSize(size);
      rows.forEach(row -> values.add(row.getAsJsonObject().get(column).getAsString()));
      after = lines.getLast().replaceFirst(".*(?= --after )", "").replace("'", "");
    }
    return values;
  }

  /** A shell writes the bytes, because this JVM may itself have an ASCII locale. */
  private static String callZoe(String roster) throws IOException, InterruptedException {
    String line =
        """
        printf '{"item":"th\\303\\251","count":1}' |
          LC_ALL=C %s call "$(printf 'cart/zo\\303\\253')" cart - --timeout=60000 --admin=%s
        """
            .formatted(roster, HostPort.of(node.adminAddress()));
    var shell = new ProcessBuilder("bash", "-c", line).directory(folder.toFile());
    shell.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
    shell.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    var process = shell.redirectErrorStream(true).start();
    var output = new String(process.getInputStream().readAllBytes(), UTF_8);
    process.waitFor();
    return output.lines().reduce("", (_, last) -> last);
  }

  private static Path root() {
    return Stream.<Path>iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
        .filter(it -> Files.exists(it.resolve("mvnw")))
        .findFirst()
        .orElseThrow();
  }

  private static String file(byte[] content) throws IOException {
    return "--file=" + Files.write(Files.createTempFile(folder, "add", ".json"), content);
  }

  private static String post(String path, byte[] body) throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + HostPort.of(node.adminAddress()) + path))
            .header("Authorization", "Bearer " + AdminRequests.token(node))
            .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return response.statusCode() + " " + response.body();
    }
  }

  private static String call(String id, String json) {
    return run("call cart/" + id + " cart " + json + " --timeout=60000");
  }

  private static String run(String command) {
    return run(node, command);
  }

  /** Returns the output, followed by the exit code unless it is zero. */
  private static String run(RosterNode on, String command) {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    int code =
        Main.run(out, out, (command + " --admin=" + HostPort.of(on.adminAddress())).split(" "));
    return text.toString().strip() + (code == 0 ? "" : "\nexit " + code);
  }
}
