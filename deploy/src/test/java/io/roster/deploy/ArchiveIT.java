package io.roster.deploy;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.roster.testkit.cluster.ReadyLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands of the release archive. */
@Timeout(900)
class ArchiveIT {

  @AutoClose private final UnpackedArchive archive;

  ArchiveIT(@TempDir Path folder) throws IOException, InterruptedException {
    archive = UnpackedArchive.in(folder);
  }

  @Test
  void the_help_lists_the_demo_and_the_drills() throws Exception {
    assertThat(archive.run(Map.of(), "--help").out()).contains("  demo ", "  drill ", "  node ");
  }

  @Test
  void the_archive_has_a_readme() {
    assertThat(archive.home().resolve("README.md")).content().contains("bin/roster cluster");
  }

  @Test
  void a_node_loads_nothing_of_the_demo_or_the_drills() throws Exception {
    Path classes = archive.work().resolve("classes");
    Path log = archive.work().resolve("log");
    var command = archive.command("node --json --name=a --port=0").redirectError(log.toFile());
    command.environment().put("ROSTER_JAVA_OPTS", "-Duser.home=. -Xlog:class+load:file=classes");

    var node = command.start();
    try {
      assertThat(node.inputReader().readLine())
          .as(Files.readString(log))
          .isNotNull()
          .matches(ReadyLine::is);
    } finally {
      node.destroyForcibly().waitFor();
    }

    assertThat(Files.readAllLines(classes))
        .filteredOn(line -> line.contains(" io.roster."))
        .anyMatch(line -> line.contains("io.roster.node.internal.ModuleLoader"))
        .noneMatch(line -> line.contains("io.roster.demo") || line.contains("io.roster.testkit"));
  }

  @Test
  void the_image_has_only_the_jars_of_a_node() throws IOException {
    var image = Path.of(requireNonNull(System.getProperty("roster.image")));
    List<String> node = jars(archive.home().resolve("lib"), 1);

    assertThat(jars(image, 3))
        .containsAll(node)
        .noneMatch(jar -> jar.matches(".*(demo|harness|testkit|junit|echarts|zrender|tslib).*"));
  }

  @Test
  void a_report_has_its_charts() throws Exception {
    var result = archive.run(Map.of(), "sim gossip --nodes 4 --runs 1 --report report.html");

    assertThat(result.exitCode()).as("%s", result).isZero();
    assertThat(Files.readString(archive.work().resolve("report.html")).contains("echarts.init"))
        .isTrue();
  }

  /** A script stands in for Java. It prints its arguments, and creates a cache if asked to. */
  private Map<String, String> fakeJava() throws Exception {
    Path java = Files.createDirectories(archive.work().resolve("jdk/bin")).resolve("java");
    Files.writeString(
        java,
        """
        #!/bin/sh
        for option; do
          case $mode$option in -XX:AOTMode=create) mode=+ ;; +-XX:AOTCache=*) echo classes >"${option#*=}" ;; esac
          case $mode$option in -Xshare:dump) mode=- ;; --XX:SharedArchiveFile=*) echo classes >"${option#*=}" ;; esac
          echo "$option"
        done
        """);
    Program.run("chmod", "+x", java.toString());
    return Map.of("JAVA_HOME", archive.work() + "/jdk", "HOME", archive.work().toString());
  }

  /** Returns the cache. Its lock keeps later commands from training in the background. */
  private Path train(Map<String, String> environment) throws Exception {
    var drill = archive.run(environment, "drill workers");
    assertThat(drill.err()).contains("preparing fast starts");
    Path cache = lastValue(drill.out(), "-Dnodes.classCache=");
    Files.createDirectory(Path.of(cache + ".lock"));
    return cache;
  }

  private static Path lastValue(String arguments, String option) {
    var given = arguments.lines().filter(line -> line.startsWith(option)).toList();
    return Path.of(given.getLast().substring(option.length()));
  }

  @Test
  void one_cache_in_the_users_folder_serves_all_commands_that_start_nodes() throws Exception {
    var environment = fakeJava();

    Path cache = train(environment);

    assertThat(cache).hasParent(archive.work().resolve(".cache/roster"));
    assertThat(archive.run(environment, "drill bank").err()).isEmpty();
    assertThat(archive.run(environment, "node").out()).contains("-XX:AOTCache=" + cache);
    assertThat(archive.run(environment, "node --check").out()).doesNotContain("AOTCache");
    assertThat(archive.run(environment, "demo").out()).contains("-Dnodes.classCache=" + cache);
    assertThat(archive.run(environment, "cluster").out()).contains("-Dnodes.classCache=" + cache);
  }

  @ParameterizedTest
  @CsvSource({
    "node --quorum=a, .voters",
    "cluster, .voters",
    "node, ''",
    "node --quorum=a --module=shop.jar, ''",
    "cluster --no-quorum, ''"
  })
  void voters_without_modules_start_from_a_cache_without_hazelcast(String command, String suffix)
      throws Exception {
    var environment = fakeJava();
    Path cache = train(environment);

    assertThat(archive.run(environment, command).out()).contains("Cache=" + cache + suffix + "\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"drill app", "drill fleet", "drill partition"})
  void every_drill_creates_a_missing_cache_first(String drill) throws Exception {
    assertThat(archive.run(fakeJava(), drill).out()).contains("-Dnodes.classCache=");
  }

  @Test
  void a_training_on_request_serves_all_users_until_it_is_stale() throws Exception {
    var environment = new HashMap<>(fakeJava());
    Path shared = archive.home().resolve("node.aot");
    Program.run("chmod", "u+w", archive.home().toString());
    var training = archive.command("--train");
    training.environment().putAll(environment);

    assertThat(training.start().waitFor()).isZero();

    environment.put("HOME", Files.createDirectory(archive.work().resolve("other")).toString());
    assertThat(archive.run(environment, "node").out()).contains("-XX:AOTCache=" + shared);
    assertThat(archive.run(environment, "--train").out()).contains(shared.toString());
    assertThat(cacheOfCommand(environment)).hasParent(archive.home());
    Files.writeString(archive.work().resolve("jdk/release"), "new");
    assertThat(archive.run(environment, "drill").err()).contains("run 'roster --train' again");
    assertThat(train(environment)).startsWith(archive.work().resolve("other"));
  }

  @Test
  void a_training_on_request_that_fails_says_so() throws Exception {
    var environment = fakeJava();
    Files.writeString(archive.work().resolve("jdk/bin/java"), "#!/bin/sh\nexit 1\n");
    var training = archive.command("--train");
    training.environment().putAll(environment);

    var process = training.start();

    assertThat(process.errorReader().lines()).anyMatch(it -> it.contains("training has failed"));
    assertThat(process.waitFor()).isOne();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "damaged",
        "voters",
        "missing",
        "other jar",
        "copied jar",
        "other Java",
        "conflict",
        "off",
        "writable"
      })
  void a_node_starts_without_a_cache_that_it_must_not_use(String reason) throws Exception {
    var environment = new HashMap<>(fakeJava());
    Path cache = train(environment);
    spoil(cache, reason, environment);

    var node = archive.run(environment, "node");

    assertThat(node.out()).endsWith("\nnode\n").doesNotContain("AOTCache");
    assertThat(node.err()).isEmpty();
  }

  private void spoil(Path cache, String reason, Map<String, String> environment) throws Exception {
    Path lib = archive.home().resolve("lib");
    Program.run("chmod", "-R", "u+w", lib.toString());
    switch (reason) {
      case "writable" -> Program.run("chmod", "o+w", cache.toString());
      case "copied jar" -> Program.run("touch", lib.resolve(jars(lib, 1).getFirst()).toString());
      case "damaged" -> Files.writeString(cache, "clashes\n");
      case "voters" -> Files.writeString(Path.of(cache + ".voters"), "clashes\n");
      case "missing" -> Files.delete(cache);
      case "other jar" -> Files.writeString(lib.resolve(jars(lib, 1).getFirst()), "new");
      case "other Java" -> Files.writeString(archive.work().resolve("jdk/release"), "new");
      case "conflict" -> environment.put("ROSTER_JAVA_OPTS", "-Xshare:off");
      default -> environment.put("ROSTER_AOT", "off");
    }
  }

  private Path cacheOfCommand(Map<String, String> environment) throws Exception {
    var command = archive.run(environment, "members");
    assertThat(command.err()).isEmpty();
    return lastValue(command.out(), "-XX:SharedArchiveFile=");
  }

  @ParameterizedTest
  @ValueSource(strings = {"damaged", "copied jar", "other Java", "conflict", "off", "writable"})
  void a_command_starts_without_a_cache_that_it_must_not_use(String reason) throws Exception {
    var environment = new HashMap<>(fakeJava());
    Path cache = cacheOfCommand(environment);

    spoil(cache, reason, environment);

    assertThat(archive.run(environment, "members").out())
        .endsWith("\nmembers\n")
        .doesNotContain(cache.toString());
  }

  @Test
  void a_command_keeps_no_cache_below_a_folder_that_others_can_write() throws Exception {
    var environment = new HashMap<>(fakeJava());
    Path open = Files.createDirectory(archive.work().resolve(".cache"));
    Path temporary = Files.createDirectory(archive.work().resolve("tmp"));
    environment.put("TMPDIR", temporary.toString());
    Program.run("chmod", "1777", temporary.toString());
    Program.run("chmod", "777", open.toString());

    assertThat(cacheOfCommand(environment)).startsWith(temporary);

    Program.run("chmod", "-t", temporary.toString());
    assertThat(archive.run(environment, "members").out()).doesNotContain("SharedArchiveFile");
  }

  @Test
  void a_user_has_at_most_four_caches_of_commands() throws Exception {
    var environment = fakeJava();

    for (int version = 0; version < 5; version++) {
      Files.writeString(archive.work().resolve("jdk/release"), "build " + version);
      assertThat(cacheOfCommand(environment)).exists();
    }

    assertThat(archive.work().resolve(".cache/roster").toFile().list())
        .filteredOn(file -> file.endsWith(".aot"))
        .hasSize(4);
  }

  @Test
  @Tag("slow")
  void the_first_command_silently_creates_a_cache_with_its_classes() throws Exception {
    var environment =
        Map.of("HOME", archive.work().toString(), "ROSTER_JAVA_OPTS", "-Xlog:class+load:file=log");

    assertThat(archive.run(environment, "certs a").err()).isEmpty();

    assertThat(Files.readAllLines(archive.work().resolve("log")))
        .filteredOn(line -> line.matches(".* (picocli.CommandLine|io.roster.node.cli.Main) .*"))
        .hasSize(2)
        .allMatch(line -> line.endsWith("shared objects file"));
  }

  @Test
  void a_node_starts_where_no_cache_can_be_written() throws Exception {
    var environment = new HashMap<>(fakeJava());
    environment.put("HOME", "/dev/null");

    var node = archive.run(environment, "node");

    assertThat(node.out()).endsWith("\nnode\n").doesNotContain("AOTCache");
    assertThat(node.err()).isEmpty();
  }

  @Test
  @Tag("slow")
  void a_drill_needs_no_cache_and_ignores_the_settings_of_a_real_node() throws Exception {
    Path database = archive.work().resolve("production.db");
    var environment = Map.of("HOME", "/dev/null", "ROSTER_STORE", "jdbc:sqlite:" + database);

    var result =
        archive.run(environment, "drill workers --nodes 3 --faults kill --seconds 0 --json");

    assertThat(result.out()).as("%s", result).contains("\"safe\":true");
    assertThat(database).doesNotExist();
  }

  @Test
  @Tag("slow")
  void the_demo_accounts_for_an_unusual_input_without_namespaces() throws Exception {
    var lines =
        "room\tuser\ttext\r\n"
            + "r".repeat(255)
            + "\tann\tthe longest name\n"
            + "channel-1\tann\t\"a room\nof the load\"\n"
            + "a/b ü\tbob\t\n".repeat(2)
            + ("big\tcat\t" + "€".repeat(65_000) + "\n").repeat(6);
    Files.writeString(archive.work().resolve("chat.txt"), lines, UTF_16);

    var result = archive.run(Map.of(), "demo --json --no-split --input chat.txt --separator tab");

    assertThat(result.exitCode()).as("%s", result).isZero();
    assertThat(result.err())
        .contains("line 1: skipped a header", "The network split is skipped: --no-split")
        .contains("kill -9", "reply from other nodes", "all nodes die at once");
    var table = JsonParser.parseString(result.out()).getAsJsonObject();
    assertThat(table.get("split").getAsBoolean()).isFalse();
    assertThat(table.get("stored").getAsInt()).isEqualTo(10);
  }

  private static List<String> jars(Path folder, int depth) throws IOException {
    try (var files = Files.walk(folder, depth)) {
      return files.map(it -> "" + it.getFileName()).filter(it -> it.endsWith(".jar")).toList();
    }
  }
}
