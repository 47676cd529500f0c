package io.roster.node.cli.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.roster.core.server.Next;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.admin.Json;
import io.roster.node.cli.Main;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.OptionsReader;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code roster node --check}. */
@Timeout(240)
class NodeCheckIT {

  @TempDir Path folder;

  public record Ping() {}

  public record Pong() {}

  public record Running(Thread thread) {}

  record Idle() implements Worker<Long, Ping> {
    @Override
    public Long initialState() {
      return 0L;
    }

    @Override
    public Next<Long> handle(Ping ping, Long state) {
      return Next.proceed(state);
    }
  }

  record Unstorable() implements Worker<Running, Pong> {
    @Override
    public Running initialState() {
      return new Running(Thread.currentThread());
    }

    @Override
    public Next<Running> handle(Pong pong, Running state) {
      return Next.proceed(state);
    }
  }

  public static final class SameTypeTwice implements RosterModule {
    @Override
    public void install(ModuleContext context) {
      context.message("ping", Ping.class);
      context.worker(WorkerType.perId("idle", Idle.class, _ -> new Idle()));
      context.worker(WorkerType.perId("idle", Idle.class, _ -> new Idle()).withRole("other"));
    }
  }

  public static final class Stored implements RosterModule {
    @Override
    public void install(ModuleContext context) {
      context.worker(WorkerType.perId("idle", Idle.class, _ -> new Idle()));
    }
  }

  public static final class BadState implements RosterModule {
    @Override
    public void install(ModuleContext context) {
      context.worker(WorkerType.perId("busy", Unstorable.class, _ -> new Unstorable()));
    }
  }

  public static final class Throwing implements RosterModule {
    @Override
    public void install(ModuleContext context) {
      throw new IllegalStateException("no rooms today");
    }
  }

  public static final class Configured implements RosterModule {
    record Limits(int cartMax) {}

    @Override
    public void install(ModuleContext context) {
      context.settings("shop", Limits.class);
    }
  }

  public static final class TakenRoute implements NodeModule {
    @Override
    public void addRoutes(AdminRoutes routes) {
      routes.get("/members", _ -> "");
    }
  }

  public static final class NeverStarted implements NodeModule {
    @Override
    public void start(RosterNode node) {
      throw new AssertionError("started");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          wieght = 2                             | 2 | Did you mean roster.weight?
          quorum.voters = "a,a"                  | 2 | each voter once
          cluster.secret-file = "@/none"         | 2 | a file that can be read
          cluster.certs = "@"                    | 2 | no file
          modules = "@/text"                     | 2 | a readable jar
          cluster.certs = "@/certs/shop"         | 1 | a client's, without serverAuth
          data-dir = "@/text/data"               | 1 | a data directory that can be written to
          data-dir = "@"                         | 1 | expected gossip keys in
          store = "jdbc:sqlite:@/store.db"       | 1 | needs the artifact io.roster:registry-sql
          http {port = 0, tokens-file = "@/text"}| 1 | one JSON object on each line
          modules = "@/SameTypeTwice.jar"        | 1 | already registered on this node
          modules = "@/BadState.jar"             | 1 | its state cannot be stored
          modules = "@/Stored.jar", store = ""   | 1 | expected a store for worker type idle
          modules = "@/Throwing.jar"             | 1 | failed to install: no rooms today
          modules = "@/TakenRoute.jar"           | 1 | a path that is not taken
          modules = "@/Configured.jar"           | 1 | setting roster.settings.shop.cart-max: expected
          modules = "@/Configured.jar", settings.shop.cart-max = x | 1 | node.conf, line 3): expected
          """)
  void the_check_and_a_start_refuse_the_same(String option, int exitCode, String message)
      throws IOException {
    Files.writeString(folder.resolve("text"), "text");
    Files.writeString(folder.resolve("gossip-a.keys"), "damaged");
    if (option.contains("shop")) {
      assertThat(
              run(new StringWriter(), "certs", "--client=shop", "--dir=" + folder.resolve("certs")))
          .isZero();
    }
    Path config = config(option);

    CheckReport report = check(config);

    assertThat(report.exitCode()).isEqualTo(exitCode);
    assertThat(report.problems()).singleElement().asString().contains(message);
    assertThatThrownBy(() -> RosterNode.builder(options(config)).withModulesFound().start().close())
        .hasMessageContaining(message);
  }

  /** With voters, the node would have no room left for Hazelcast's address when it needs that. */
  @ParameterizedTest
  @CsvSource({"144, 0", "145, 1"})
  void roles_must_leave_room_for_both_addresses(int characters, int exitCode) throws IOException {
    Path config =
        config("data-dir = \"@\", quorum.voters = a, roles = [" + "r".repeat(characters) + "]");

    assertThat(check(config).exitCode()).isEqualTo(exitCode);
    if (exitCode != 0) {
      assertThatThrownBy(() -> RosterNode.builder(options(config)).start().close())
          .hasMessageContaining("expected fewer or shorter roles");
    }
  }

  @Test
  void all_problems_are_listed_and_none_that_only_follows_from_another() throws IOException {
    Path config =
        config(
            """
            wieght = 2, sedes = x, stop.drain = soon, quorum.voters = 3
            admin.bind = "0.0.0.0", cluster.secret-file = "@/none", cluster.certs = "@/none"
            modules = ["@/none.jar", "@/Throwing.jar", "@/BadState.jar", "@/SameTypeTwice.jar"]
            """);

    assertThat(check(config).problems())
        .map(it -> it.topic() + " " + it.message().replaceFirst("(?s)(option \\S+): .*|.*", "$1"))
        .containsExactlyInAnyOrder(
            "options option roster.wieght",
            "options option roster.sedes",
            "options option roster.stop.drain",
            "options option roster.quorum.voters",
            "options option roster.cluster.secret-file",
            "options option roster.cluster.certs",
            "options option roster.modules",
            "modules ",
            "modules ",
            "modules ");
  }

  @Test
  void a_node_outside_loopback_learns_of_the_secret_and_the_certificates_at_once()
      throws IOException {
    assertThat(check(config("admin.bind = \"0.0.0.0\"")).problems())
        .satisfiesExactly(
            it -> assertThat(it.message()).contains("at least 16 characters"),
            it -> assertThat(it.message()).contains("--certs DIR"));
  }

  @Test
  void a_foreign_address_and_one_port_for_two_purposes_are_found_without_binding()
      throws IOException {
    Path config =
        config(
            """
            cluster {secret = 0123456789abcdef, unencrypted = true}
            admin.bind = "192.0.2.1", listen {link-port = 7001, gossip-port = 7001}
            """);

    assertThat(check(config).problems())
        .map(CheckReport.Problem::message)
        .containsExactly(
            "expected different ports for gossip and links, got: 7001 for both",
            "expected to listen on an address of this machine, got: 192.0.2.1");
  }

  @Test
  void a_log_that_cannot_be_used_is_a_problem_only_for_a_voter() throws IOException {
    Files.writeString(folder.resolve("log-a"), "a file instead of a folder");

    assertThat(check(config("data-dir = \"@\", quorum.voters = a")).problems())
        .singleElement()
        .asString()
        .contains("log-a");
    assertThat(check(config("data-dir = \"@\", quorum.voters = b")).problems()).isEmpty();
  }

  @Test
  void a_setting_that_no_module_reads_is_a_warning_and_the_node_starts() throws Exception {
    Path config =
        config("modules = \"@/Configured.jar\", settings.shop { cart-max = 3, key = hunter2 }");

    CheckReport report = check(config);

    assertThat(report.ok()).isTrue();
    assertThat(report.text())
        .containsSubsequence("warnings:", "roster.settings.shop.key", "node.conf, line 3")
        .doesNotContain("hunter2");
    try (var node = RosterNode.builder(options(config)).withModulesFound().start()) {
      assertThat(node.settings(Configured.Limits.class).cartMax()).isEqualTo(3);
    }
  }

  @Test
  void a_voter_needs_a_data_directory() throws IOException {
    assertRefused(config("quorum.voters = \"a,b,c\""), "--data-dir");
  }

  @ParameterizedTest
  @CsvSource({"log", "seen"})
  void a_node_that_has_known_voters_needs_them_and_keeps_its_files(String file) throws IOException {
    Path kept = Files.createFile(Files.createDirectory(folder.resolve("log-a")).resolve(file));

    assertRefused(config("data-dir = \"@\""), "--quorum");

    assertThat(kept).exists();
  }

  private void assertRefused(Path config, String remedy) throws IOException {
    assertThat(check(config).problems()).singleElement().asString().contains(remedy);
    assertThatThrownBy(() -> RosterNode.builder(options(config)).start().close())
        .hasMessageContaining(remedy);
  }

  @Test
  void it_creates_no_directory_asks_no_seed_and_starts_no_module() throws IOException {
    try (var seed = ServerSocketChannel.open()) {
      seed.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
          .configureBlocking(false);
      Path config =
          config(
              """
              data-dir = "@/new/data", modules = "@/NeverStarted.jar", quorum.voters = "b,c,d"
              cluster.seeds = "127.0.0.1:%d"
              """
                  .formatted(seed.socket().getLocalPort()));
      var out = new StringWriter();

      assertThat(run(out, "node", "--check", "--config=" + config)).isZero();

      assertThat(out.toString())
          .contains("found nothing", "b, c, d; this node does not vote", "NeverStarted")
          .containsSubsequence("not checked:", "the seeds", "the start method");
      assertThat(folder.resolve("new")).doesNotExist();
      assertThat(seed.accept()).isNull();
    }
  }

  @Test
  void it_passes_beside_the_running_voter_with_the_same_ports_and_directory() throws Exception {
    Path config = config("data-dir = \"@/data\", quorum.voters = a");
    try (var node = RosterNode.builder(options(config)).start()) {
      String admin = "--admin-port=" + node.adminAddress().getPort();
      String link = "--link-port=" + node.linkAddress().getPort();

      assertThat(run(new StringWriter(), "node", "--check", "--config=" + config, admin, link))
          .isZero();
    }
  }

  @Test
  void the_choices_of_a_store_are_shown_where_the_options_are() throws IOException {
    Path config = config("modules = \"@/Stored.jar\", store = \"\"");
    String[] flags = {"node", "--name=a", "--port=0", "--module=" + folder.resolve("Stored.jar")};
    var output = new StringWriter();

    int code = Main.run(new PrintWriter(output), new PrintWriter(output), flags);

    assertThat(code).isEqualTo(1);
    assertThat(output.toString()).contains("--store memory", "--store jdbc:sqlite:roster.db");
    assertThat(check(config).text()).contains("roster.store: \"memory\"");
  }

  /** {@code @} stands for the folder. Each module gets a jar that only names its class. */
  private Path config(String options) throws IOException {
    for (Class<?> type :
        List.of(
            SameTypeTwice.class,
            BadState.class,
            Stored.class,
            Throwing.class,
            Configured.class,
            TakenRoute.class,
            NeverStarted.class)) {
      Path jar = folder.resolve(type.getSimpleName() + ".jar");
      try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
        out.putNextEntry(new JarEntry(type.getName().replace('.', '/') + ".class"));
      }
    }
    return Files.writeString(
        folder.resolve("node.conf"),
        "roster {\nname = a, port = 0, store = memory\n"
            + options.replace("@", folder.toString())
            + "\n}");
  }

  private static NodeOptions options(Path config) {
    return OptionsReader.layered(config, Map.of(), Map.of()).node();
  }

  private static CheckReport check(Path config) {
    var out = new StringWriter();
    int code = run(out, "node", "--check", "--json", "--config=" + config);
    var report = Json.read(JsonParser.parseString(out.toString()), CheckReport.class);
    assertThat(report).returns(code, CheckReport::exitCode).returns(code == 0, CheckReport::ok);
    return report;
  }

  private static int run(StringWriter out, String... args) {
    return Main.run(new PrintWriter(out), new PrintWriter(new StringWriter()), args);
  }
}
