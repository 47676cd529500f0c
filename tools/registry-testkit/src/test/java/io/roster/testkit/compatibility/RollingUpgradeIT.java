package io.roster.testkit.compatibility;

import static io.roster.testkit.compatibility.Lab.patiently;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.gson.JsonElement;
import io.roster.testkit.compatibility.program.AdminPort;
import io.roster.testkit.compatibility.program.LedgerClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows {@code docs/operations/upgrading.md}. A call that fails has an unknown outcome, and is
 * allowed.
 */
@Tag("compatibility")
@Tag("slow")
class RollingUpgradeIT {

  private static final List<String> NODES = List.of("a", "b", "c");
  private static final List<String> DECLARED = List.of("till-1", "till-2", "till-3", "till-4");
  private static final List<String> BUSY =
      Stream.concat(DECLARED.stream(), withIds("busy").stream()).toList();
  private static final List<String> IDLE = withIds(LedgerClient.IDLE);
  private static final List<String> RARE = withIds(LedgerClient.RARE);
  private static final List<String> WORKERS =
      Stream.of(BUSY, IDLE, RARE).flatMap(List::stream).toList();

  /** Begun through a new node, while old nodes run the workers. */
  private static final List<String> LATE =
      Stream.concat(Stream.of("till-5"), withIds("late").stream()).toList();

  private static final String STOPPED = "till-0";
  private static final String LOST = "book/lost";

  private final Map<String, Lab.Node> nodes = new HashMap<>();

  /**
   * Nothing loads the idle states while nodes are replaced, so only the store's copies carry them.
   */
  @ParameterizedTest
  @MethodSource("io.roster.testkit.compatibility.Build#releasesWithClusterFaults")
  @Timeout(value = 15, unit = MINUTES)
  void states_in_memory_survive_an_upgrade_and_a_rollback(Build release) throws Exception {
    try (var lab = new Lab("memory-upgrade")) {
      for (var name : NODES) {
        start(lab, release, name);
      }
      awaitHealthy();
      for (var worker : DECLARED) {
        node("a").admin().declare(worker);
      }
      var writer = client(lab, release, "write", NODES, WORKERS);
      awaitIdleWrites(writer);

      for (var build : List.of(Build.current(), release)) {
        for (var name : NODES) {
          replace(lab, build, name, writer);
        }
        awaitWrites(writer, RARE);
        assertStored(lab, build, WORKERS, numbers(writer.lines(), "acknowledged"));
      }
    }
  }

  @Test
  @Timeout(value = 15, unit = MINUTES)
  void every_acknowledged_write_survives_the_replacement_of_all_nodes() throws Exception {
    try (var lab = new Lab("upgrade")) {
      for (var name : NODES) {
        start(lab, Build.firstRelease(), name);
      }
      awaitHealthy();
      for (var worker : List.of("till-1", "till-2", "till-3", "till-4", STOPPED)) {
        node("a").admin().declare(worker);
      }
      node("a").admin().json(add(LOST), "{\"number\":1}");
      var writer = client(lab, Build.firstRelease(), "write", NODES, WORKERS);
      awaitIdleWorkers(writer);
      var conflicts = damageRecords();

      replace(lab, Build.current(), "a", writer);
      assertThat(node("a").admin().json("GET /kept-states", "")).isEqualTo(conflicts);
      useFleetThrough(node("a").admin());
      var lateWriter = client(lab, Build.firstRelease(), "write", List.of("a"), LATE);
      awaitWrites(lateWriter, LATE);
      replace(lab, Build.current(), "b", writer);
      assertThat(node("a").admin().awaitRows("/workers", _ -> true).toString())
          .doesNotContain("\"node\":\"a\"", "\"node\":\"b\"");
      int beforeSwitch = writer.lines().size();
      replace(lab, Build.current(), "c", writer, "states reachable");
      awaitWrites(writer, BUSY);
      var waits = numbers(writer.lines().stream().skip(beforeSwitch).toList(), "waited");
      System.out.printf(
          "the longest call at the switch took %d ms%n", Collections.max(waits.values()));
      awaitWrites(writer, RARE);
      awaitWrites(lateWriter, LATE);

      assertNothingLost(lab, List.of(writer, lateWriter));
      var admin = node("c").admin();
      assertThat(admin.json("GET /kept-states", "")).isEqualTo(conflicts);
      assertThat(read(admin, "list%2Fnoted")).contains("payment 77");
      assertThat(read(admin, "list%2Fdeleted")).doesNotContain("payment 77");
      assertThat(admin.send(add(STOPPED), "{\"number\":1}").body()).contains("no such name");
      assertThat(admin.send(add(LOST), "{\"number\":2}").body()).contains("cannot be reached");
      admin.json("DELETE /workers/" + LOST.replace("/", "%2F"), "");
      admin.json(add(LOST), "{\"number\":3}");
      awaitHealthy();
    }
  }

  @Test
  @Timeout(value = 15, unit = MINUTES)
  void after_a_crash_of_the_last_old_node_an_operator_ends_the_upgrade() throws Exception {
    try (var lab = new Lab("crash")) {
      var old = lab.node(Build.firstRelease(), "a");
      old.awaitReady();
      old.admin().declare("till-1");
      var upgraded = lab.node(Build.current(), "b", "a");
      upgraded.awaitReady();
      var admin = upgraded.admin();
      admin.json(add("till-1"), "{\"number\":7}");
      assertThat(admin.send("POST /finish-upgrade", "").body()).contains("got: [a]");

      old.jvm().process().destroyForcibly().waitFor();
      admin.awaitJson("GET /doctor", "", it -> it.toString().contains("roster finish-upgrade"));
      var brief = "POST /names/till-1/call?type=ledger.Add&timeout=1000";
      patiently("a refusal with its reason")
          .until(
              () -> admin.send(brief, "{\"number\":8}").body(),
              body -> body.contains("the old nodes [a] have failed"));
      admin.json("POST /finish-upgrade", "");
      var stored = client(lab, Build.firstRelease(), "read", List.of("b"), List.of("till-1"));
      assertThat(stored.awaitSuccess()).containsExactly("stored till-1 7");

      var refused = lab.node(Build.firstRelease(), "a", "b").jvm();
      assertThat(refused.process().waitFor(Lab.DEADLINE)).isTrue();
      assertThat(refused.log()).content().contains("expected a newer version of Roster");
      admin.json(add("till-1"), "{\"number\":9}");
    }
  }

  private static String add(String worker) {
    return "POST /names/" + worker.replace("/", "%2F") + "/call?type=ledger.Add&timeout=60000";
  }

  private static String read(AdminPort admin, String path) {
    return admin.json("POST /names/" + path + "/call?type=ledger.Read", "").toString();
  }

  private void replace(Lab lab, Build build, String name, Jvm writer, String... failing)
      throws Exception {
    awaitWrites(writer, BUSY);
    node(name).jvm().stop();
    start(lab, build, name);
    awaitHealthy(failing);
  }

  /** Returns the kept states. */
  private JsonElement damageRecords() {
    var admin = node("a").admin();
    admin.json(
        "POST /names/till-1/call?type=ledger.Damage&timeout=60000",
        "{\"conflicting\":\"%s\",\"lost\":\"%s\"}".formatted(IDLE.getFirst(), LOST));
    return admin.awaitRows("/kept-states", rows -> rows.size() == 1);
  }

  private static void useFleetThrough(AdminPort admin) throws Exception {
    assertThat(admin.send("POST /workers/till-1?type=declared", "{\"name\":\"other\"}").body())
        .contains("already exists");
    admin.declare(LATE.getFirst());
    admin.json("DELETE /workers/" + STOPPED, "");
    for (var id : List.of("list%2Fnoted", "list%2Fdeleted")) {
      admin.json("POST /names/" + id + "/send?type=ledger.Note", "{\"number\":77}");
      assertThat(read(admin, id)).contains("payment 77");
    }
    admin.json("DELETE /workers/list%2Fdeleted", "");
  }

  private static void assertNothingLost(Lab lab, List<Jvm> writers) throws Exception {
    var lines = new ArrayList<String>();
    for (var writer : writers) {
      writer.process().destroyForcibly().waitFor();
      lines.addAll(writer.lines());
    }
    var acknowledged = numbers(lines, "acknowledged");
    System.out.printf(
        "%d writes acknowledged, %d unknown%n",
        acknowledged.size(), numbers(lines, "unknown").size());

    var all = Stream.concat(WORKERS.stream(), LATE.stream()).toList();
    for (var build : List.of(Build.firstRelease(), Build.current())) {
      assertStored(lab, build, all, acknowledged);
    }
  }

  private static void assertStored(
      Lab lab, Build build, List<String> workers, ListMultimap<String, Long> acknowledged)
      throws Exception {
    var stored = numbers(client(lab, build, "read", NODES, workers).awaitSuccess(), "stored");
    for (var worker : workers) {
      assertThat(acknowledged.get(worker))
          .filteredOn(number -> !stored.containsEntry(worker, number))
          .as("lost writes of %s, read by the %s client", worker, build.label())
          .isEmpty();
      assertThat(stored.get(worker))
          .as("%s, read by the %s client", worker, build.label())
          .doesNotHaveDuplicates()
          .containsSubsequence(acknowledged.get(worker));
    }
  }

  private static List<String> withIds(String suffix) {
    return Stream.of("book", "list", "set", "map")
        .flatMap(type -> Stream.of(1, 2, 3).map(id -> type + "/" + id + "-" + suffix))
        .toList();
  }

  private void start(Lab lab, Build build, String name) throws IOException {
    nodes.put(name, lab.node(build, name, NODES.toArray(String[]::new)));
  }

  private Lab.Node node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  /** Waits until {@code doctor} reports exactly these checks as failing. */
  private void awaitHealthy(String... failing) throws IOException {
    for (var node : nodes.values()) {
      node.awaitReady();
    }
    for (var node : nodes.values()) {
      node.admin().awaitRows("/nodes", others -> others.size() == NODES.size() - 1);
      node.admin()
          .awaitRows(
              "/doctor",
              checks ->
                  checks.stream()
                      .filter(it -> !it.get("ok").getAsBoolean())
                      .map(it -> it.get("name").getAsString())
                      .toList()
                      .equals(List.of(failing)));
    }
  }

  private static Jvm client(
      Lab lab, Build build, String mode, List<String> via, List<String> workers)
      throws IOException {
    var arguments =
        new ArrayList<>(List.of(mode, via.stream().map(lab::linkAddress).collect(joining(","))));
    arguments.addAll(workers);
    return lab.run(build, LedgerClient.class, arguments);
  }

  private static void awaitIdleWrites(Jvm writer) {
    patiently("the writes of the idle workers")
        .until(
            () -> numbers(writer.lines(), "acknowledged"),
            now -> IDLE.stream().allMatch(it -> now.get(it).size() == LedgerClient.IDLE_WRITES));
  }

  /** Old nodes store these states, and nothing loads them until all nodes are new. */
  private void awaitIdleWorkers(Jvm writer) {
    awaitIdleWrites(writer);
    node("a")
        .admin()
        .awaitRows(
            "/workers",
            rows ->
                rows.stream()
                    .filter(row -> row.get("status").getAsString().equals("idle"))
                    .map(row -> row.get("name").getAsString())
                    .toList()
                    .containsAll(Stream.concat(IDLE.stream(), Stream.of(LOST)).toList()));
  }

  /** Waits for two more writes to each worker: the first may have been stored before this call. */
  private static void awaitWrites(Jvm writer, List<String> workers) throws IOException {
    var before = numbers(writer.lines(), "acknowledged");
    patiently("further writes, see " + writer.log())
        .untilAsserted(
            () -> {
              var now = numbers(writer.lines(), "acknowledged");
              assertThat(workers).allMatch(it -> now.get(it).size() >= before.get(it).size() + 2);
            });
  }

  /** The numbers of one event of a {@link LedgerClient}, by worker. */
  private static ListMultimap<String, Long> numbers(List<String> lines, String event) {
    ListMultimap<String, Long> numbers = ArrayListMultimap.create();
    for (var line : lines) {
      var words = line.split(" ", 3);
      if (words[0].equals(event)) {
        numbers.put(words[1], Long.valueOf(words[2]));
      }
    }
    return numbers;
  }
}
