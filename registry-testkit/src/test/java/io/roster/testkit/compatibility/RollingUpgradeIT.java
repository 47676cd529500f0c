package io.roster.testkit.compatibility;

import static io.roster.testkit.compatibility.Lab.patiently;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.roster.testkit.compatibility.program.LedgerClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Follows {@code docs/guides/upgrading.md}. A call that fails has an unknown outcome, and is
 * allowed.
 */
@Tag("compatibility")
class RollingUpgradeIT {

  private static final List<String> NODES = List.of("a", "b", "c");
  private static final List<String> DECLARED = List.of("till-1", "till-2", "till-3", "till-4");
  private static final List<String> BUSY =
      Stream.concat(DECLARED.stream(), withIds("busy").stream()).toList();
  private static final List<String> IDLE = withIds(LedgerClient.IDLE);
  private static final List<String> RARE = withIds(LedgerClient.RARE);
  private static final List<String> WORKERS =
      Stream.of(BUSY, IDLE, RARE).flatMap(List::stream).toList();

  private final Map<String, Lab.Node> nodes = new HashMap<>();

  @Test
  @Timeout(value = 15, unit = MINUTES)
  void every_acknowledged_write_survives_the_replacement_of_all_nodes() throws Exception {
    try (var lab = new Lab("upgrade")) {
      for (var name : NODES) {
        start(lab, Build.released(), name);
      }
      awaitHealthy();
      for (var worker : DECLARED) {
        node("a").admin().declare(worker);
      }
      var writer = client(lab, Build.released(), "write");
      awaitIdleWorkers(writer);

      for (var name : NODES) {
        awaitWrites(writer, BUSY);
        node(name).jvm().stop();
        start(lab, Build.current(), name);
        awaitHealthy();
        if (name.equals("a")) {
          moveWorkersBackToOldNodes(name, writer);
        }
      }
      awaitWrites(writer, BUSY);
      awaitWrites(writer, RARE);
      writer.process().destroyForcibly().waitFor();

      var acknowledged = numbers(writer.lines(), "acknowledged");
      System.out.printf(
          "%d writes acknowledged, %d unknown%n",
          acknowledged.size(), numbers(writer.lines(), "unknown").size());
      for (var build : List.of(Build.released(), Build.current())) {
        var stored = numbers(client(lab, build, "read").awaitSuccess(), "stored");
        for (var worker : WORKERS) {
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

  private void awaitHealthy() throws IOException {
    for (var node : nodes.values()) {
      node.awaitReady();
    }
    for (var node : nodes.values()) {
      node.admin().awaitRows("/nodes", others -> others.size() == NODES.size() - 1);
      node.admin()
          .awaitRows(
              "/doctor", checks -> checks.stream().allMatch(it -> it.get("ok").getAsBoolean()));
    }
  }

  private static Jvm client(Lab lab, Build build, String mode) throws IOException {
    var arguments =
        new ArrayList<>(List.of(mode, NODES.stream().map(lab::linkAddress).collect(joining(","))));
    arguments.addAll(WORKERS);
    return lab.run(build, LedgerClient.class, arguments);
  }

  /** Old nodes store these states, and nothing loads them until all nodes are new. */
  private void awaitIdleWorkers(Jvm writer) {
    patiently("the writes of the idle workers")
        .until(
            () -> numbers(writer.lines(), "acknowledged"),
            now -> IDLE.stream().allMatch(it -> now.get(it).size() == LedgerClient.IDLE_WRITES));
    node("a")
        .admin()
        .awaitRows(
            "/workers",
            rows ->
                rows.stream()
                    .filter(row -> row.get("status").getAsString().equals("idle"))
                    .map(row -> row.get("name").getAsString())
                    .toList()
                    .containsAll(IDLE));
  }

  /** Old nodes must load what a new node has stored, as they do when it fails or is rolled back. */
  private void moveWorkersBackToOldNodes(String name, Jvm writer) throws IOException {
    var upgraded = node(name);
    upgraded
        .admin()
        .awaitRows(
            "/workers",
            rows -> {
              var busy =
                  rows.stream()
                      .filter(row -> BUSY.contains(row.get("name").getAsString()))
                      .toList();
              return busy.stream().allMatch(row -> row.get("node").equals(row.get("home")))
                  && busy.stream().anyMatch(row -> row.get("node").getAsString().equals(name));
            });
    awaitWrites(writer, BUSY);
    upgraded.admin().json("POST /drain", "");
    awaitWrites(writer, BUSY);
    upgraded.admin().json("POST /undrain", "");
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
