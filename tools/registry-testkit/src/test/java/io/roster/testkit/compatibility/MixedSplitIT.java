package io.roster.testkit.compatibility;

import static io.roster.testkit.compatibility.Lab.patiently;
import static io.roster.testkit.compatibility.program.AdminPort.call;
import static io.roster.testkit.compatibility.program.AdminPort.escaped;
import static io.roster.testkit.compatibility.program.AdminPort.rows;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.roster.testkit.compatibility.program.AdminPort;
import io.roster.testkit.internal.Signals;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A split of the memory store in the middle of an upgrade. The two sides are paused in turn, as on
 * an overloaded machine, so each takes the other for dead. Release 7 writes on any side, and the
 * current nodes are the majority of their own list.
 */
@Tag("compatibility")
@Tag("slow")
class MixedSplitIT {

  private static final List<String> WORKERS =
      IntStream.range(0, 12).mapToObj(id -> "list/" + id).toList();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(value = 15, unit = MINUTES)
  void each_acknowledged_write_is_in_its_worker_or_in_a_kept_state(boolean isLoneNodeOld)
      throws Exception {
    try (var lab = new Lab("split")) {
      var old = Build.lastRelease();
      var a = start(lab, isLoneNodeOld ? Build.current() : old, "a");
      var b = start(lab, isLoneNodeOld ? Build.current() : old, "b");
      var lone = start(lab, isLoneNodeOld ? old : Build.current(), "c");
      awaitSideOf(3, a, b, lone);
      write(a, 1);
      a.admin().awaitRows("/doctor", all -> all.stream().allMatch(it -> isTrue(it, "ok")));

      signal("STOP", lone);
      awaitSideOf(2, a, b);
      write(a, 2);
      signal("STOP", a, b);
      signal("CONT", lone);
      awaitSideOf(1, lone);
      write(lone, 3);
      signal("CONT", a, b);
      awaitSideOf(3, a, b, lone);

      for (var node : List.of(a, b, lone)) {
        for (var worker : WORKERS) {
          patiently("both states of " + worker)
              .untilAsserted(
                  () ->
                      assertThat(statesOf(node.admin(), worker))
                          .hasSizeGreaterThan(1)
                          .flatMap(numbers -> numbers)
                          .contains(1L, 2L, 3L));
        }
      }
    }
  }

  private static Lab.Node start(Lab lab, Build build, String name) throws IOException {
    return lab.node(build, name, "a", "b", "c");
  }

  private static void signal(String signal, Lab.Node... nodes) {
    var processes = Stream.of(nodes).map(it -> it.jvm().process().toHandle()).toList();
    assertThat(Signals.send(signal, processes)).isTrue();
  }

  /** Waits until the nodes are ready, and their Hazelcast has so many members. */
  private static void awaitSideOf(int size, Lab.Node... nodes) throws IOException {
    for (var node : nodes) {
      node.awaitReady();
      patiently("a side of " + size + ", see " + node.jvm().log())
          .until(
              () ->
                  rows(node.admin().json("GET /members", "").getAsJsonObject().get("members"))
                      .stream()
                      .filter(it -> isTrue(it, "inArbiter"))
                      .count(),
              members -> members == size);
    }
  }

  private static void write(Lab.Node node, long number) {
    for (var worker : WORKERS) {
      node.admin().add(worker, number);
    }
  }

  /** The numbers of the worker and of each of its kept states. */
  private static List<List<Long>> statesOf(AdminPort admin, String worker) {
    var states = new ArrayList<List<Long>>();
    var book = admin.json(call(worker, "Read"), "").getAsJsonObject().getAsJsonObject("reply");
    states.add(numbers(book.get("numbers")));
    rows(admin.json("GET /kept-states", "")).stream()
        .filter(it -> it.get("worker").getAsString().equals(worker))
        .map(it -> "GET /kept-states/%s/%s".formatted(escaped(worker), it.get("id").getAsString()))
        .map(request -> numbers(admin.json(request, "").getAsJsonObject().get("state")))
        .forEach(states::add);
    return states;
  }

  private static List<Long> numbers(JsonElement array) {
    return array.getAsJsonArray().asList().stream().map(JsonElement::getAsLong).toList();
  }

  private static boolean isTrue(JsonObject row, String key) {
    return row.get(key).getAsBoolean();
  }
}
