package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Thirty nodes in one JVM, over real sockets. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("slow")
class ManyNodesIT {

  private static final List<String> NAMES =
      IntStream.rangeClosed(1, 30).mapToObj(i -> "n" + i).toList();

  private static final List<String> SMALLER = NAMES.subList(0, 12);
  private static final List<String> LARGER = NAMES.subList(12, 30);

  /*
   * The nodes share a few cores, so they need the long timeouts of the WAN preset.
   */
  private final GossipNodes nodes = new GossipNodes(GossipOptions.wan().withSuspicionGrowth(0.15));

  @AfterEach
  void end() {
    nodes.close();
  }

  @Test
  void thirty_nodes_detect_a_crash_and_a_leave_without_false_positives() throws Exception {
    nodes.startAtOnce(names(NAMES));
    nodes.awaitMet(names(NAMES));
    var names = new ArrayList<>(NAMES);

    nodes.kill("n7");
    names.remove("n7");
    nodes.awaitState(names, List.of("n7"), MemberState.DEAD);
    boolean said = nodes.node("n9").leave(GossipNodes.TIMEOUT);
    nodes.kill("n9");
    names.remove("n9");
    nodes.awaitState(names, List.of("n9"), MemberState.LEFT);

    assertThat(said).isTrue();
    nodes.awaitMet(names(names));
    for (var name : names) {
      await()
          .until(
              () ->
                  upsAndDowns(name, 0).values().stream()
                          .filter(seen -> seen.contains("Down"))
                          .count()
                      >= 2);
      assertThat(upsAndDowns(name, 0))
          .as("seen by " + name)
          .containsOnlyKeys(NAMES)
          .allSatisfy(
              (other, seen) ->
                  assertThat(seen)
                      .as(other)
                      .isEqualTo(names.contains(other) ? List.of("Up") : List.of("Up", "Down")));
    }
  }

  @Test
  void a_split_and_heal_cause_one_down_and_one_up_per_remote_member() throws Exception {
    nodes.startAtOnce(names(NAMES));
    nodes.awaitMet(names(NAMES));
    await()
        .until(() -> NAMES.stream().allMatch(name -> upsAndDowns(name, 0).size() == NAMES.size()));
    var before = new HashMap<String, Integer>();
    NAMES.forEach(name -> before.put(name, nodes.events(name).size()));

    nodes.cut(Set.copyOf(SMALLER), Set.copyOf(LARGER));
    nodes.awaitState(SMALLER, LARGER, MemberState.DEAD);
    nodes.awaitState(LARGER, SMALLER, MemberState.DEAD);
    nodes.heal();
    nodes.awaitStable(names(NAMES));

    for (var name : NAMES) {
      var across = SMALLER.contains(name) ? LARGER : SMALLER;
      assertThat(upsAndDowns(name, before.getOrDefault(name, 0)))
          .as("seen by " + name)
          .containsOnlyKeys(across)
          .allSatisfy((_, seen) -> assertThat(seen).containsExactly("Down", "Up"));
    }
  }

  /** The observer's Up and Down events by member, skipping the first {@code after} events. */
  private Map<String, List<String>> upsAndDowns(String observer, int after) {
    return nodes.events(observer).stream()
        .skip(after)
        .filter(event -> event instanceof MemberEvent.Up || event instanceof MemberEvent.Down)
        .collect(
            Collectors.groupingBy(
                event -> event.member().id().name().value(),
                Collectors.mapping(
                    event -> event.getClass().getSimpleName(), Collectors.toList())));
  }

  private static String[] names(List<String> names) {
    return names.toArray(String[]::new);
  }
}
