package io.roster.testkit.drill.internal.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.gson.JsonParser;
import io.roster.node.admin.internal.probe.NodeProbe.Owner;
import io.roster.node.admin.internal.probe.NodeProbe.Status;
import io.roster.node.cli.internal.launch.ClusterLayout;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppCheckerTest {
  private static final Set<String> BOTH = Set.of("a", "b");

  private final AppChecker checker = new AppChecker(List.of("room/"));
  private Duration now = Duration.ZERO;

  /** {@code names} is like {@code x=a1 y=b0}, where the process with the number 0 is dead. */
  private static AppCensus.View view(String node, String names) {
    var pids = Splitter.on(' ').omitEmptyStrings().withKeyValueSeparator('=').split(names);
    return view(
        "",
        BOTH,
        Maps.transformValues(
            pids,
            pid ->
                new Owner(pid, pid.substring(0, 1), pid.startsWith(node) && !pid.endsWith("0"))));
  }

  private static AppCensus.View view(
      String obstacle, Set<String> members, Map<String, Owner> names) {
    return new AppCensus.View(
        new Status(obstacle, members, List.of(), List.of(), List.of()), names);
  }

  /** The nodes report this for long enough to be judged. */
  private void see(AppCensus.View a, AppCensus.View b) {
    for (int i = 0; i < 2; i++) {
      now = now.plus(AppChecker.STEADY);
      checker.add(new AppCensus(now, new TreeMap<>(Map.of("a", a, "b", b))));
    }
  }

  private void see(String onA, String onB) {
    see(view("a", onA), view("b", onB));
  }

  private void see(String onBoth) {
    see(onBoth, onBoth);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "x=a1|x=b1|a: a1, b: b1",
        "x=a1|''|a: a1, b: none",
        "x=a0|x=a0|a: a0 dead, b: a0",
        "x=c1|x=c1|a: c1, b: c1"
      })
  void each_name_needs_the_same_living_owner_on_all_nodes(String onA, String onB, String told) {
    see(onA, onB);
    assertThat(checker.problems())
        .containsExactly("1 name without one living owner on all nodes: x (" + told + ")");

    see("x=b2");
    assertThat(checker.problems()).isEmpty();
  }

  @Test
  void a_load_that_always_has_a_name_in_flight_passes() {
    see("x=a1 y=a2", "");
    see("x=a1 z=a3", "x=a1");

    assertThat(checker.problems()).isEmpty();
  }

  @Test
  void agreement_before_a_fault_or_just_after_it_does_not_count() {
    see("x=a1");
    checker.expectRecovery();
    for (int i = 0; i < 3; i++) {
      checker.add(
          new AppCensus(now.plusMillis(i), Map.of("a", view("a", "x=a1"), "b", view("b", "x=a1"))));
    }
    see("x=a1", "x=b1");

    assertThat(checker.problems()).singleElement().asString().contains("without one living owner");
  }

  @Test
  void nodes_that_are_apart_or_unready_have_not_recovered() {
    see(view("", Set.of("a"), Map.of()), view("no quorum", BOTH, Map.of()));

    assertThat(checker.problems())
        .containsExactly("node a does not see b", "node b is not ready (no quorum)");
  }

  @Test
  void lost_names_are_listed_until_they_return_and_only_kept_ones_fail() {
    see("room/1=a1 x=b1");
    checker.faultBegins();
    see("");
    var other = new AppChecker.Lost("x", "b", 1, false);
    assertThat(checker.lost()).containsExactly(new AppChecker.Lost("room/1", "a", 1, true), other);
    assertThat(checker.problems()).containsExactly("1 name of --keep did not return: room/1");

    checker.faultBegins();
    see("room/1=b2");
    assertThat(checker.lost()).containsExactly(other);
    assertThat(checker.problems()).isEmpty();
  }

  @Test
  void a_name_that_existed_only_on_one_side_of_a_split_can_be_lost() {
    checker.faultBegins();
    see("", "room/1=b1");
    see("");

    assertThat(checker.unmatched()).isEmpty();
    assertThat(checker.problems()).containsExactly("1 name of --keep did not return: room/1");
  }

  @Test
  void a_name_that_ends_before_the_first_fault_is_neither_lost_nor_a_match() {
    see("room/1=a1");
    see("my/room/1=a2");
    checker.faultBegins();

    assertThat(checker.lost()).isEmpty();
    assertThat(checker.unmatched()).containsExactly("room/");
  }

  @Test
  void a_fault_shows_once_no_node_sees_across_it() {
    var split = new AppFault(AppFault.Kind.SPLIT, List.of("b"));
    var alone = view("", Set.of("a"), Map.of());

    assertThat(new AppCensus(now, Map.of("a", alone)).shows(split)).isTrue();
    assertThat(new AppCensus(now, Map.of("a", alone, "b", view("b", ""))).shows(split)).isFalse();
  }

  @Test
  void a_supervisor_that_gave_up_is_a_problem_until_it_returns() {
    see(
        view("a", ""),
        new AppCensus.View(
            new Status("", BOTH, List.of(), List.of("it gave up"), List.of()), Map.of()));
    assertThat(checker.problems()).containsExactly("node b: it gave up");

    see("");
    assertThat(checker.problems()).isEmpty();
  }

  @Test
  void too_many_names_end_the_drill() {
    var many = named(AppChecker.NAMES_MAX + 1);

    assertThatThrownBy(() -> see(many, view("b", ""))).hasMessageContaining("at most 500000");
  }

  @Test
  void the_tables_of_lost_names_are_limited_and_begin_with_the_kept_ones() {
    see(named(AppVerdict.HTML_ROWS_MAX), view("b", "room/<blink>=b1"));
    checker.faultBegins();
    see("");
    var plan =
        new AppPlan(
            new AppPlan.Nodes(
                new ClusterLayout(2, 7001, true),
                List.of(),
                "",
                "jdbc:postgresql://db/x?password=hunter2",
                Optional.empty()),
            7,
            List.of(),
            new AppPlan.Demands(List.of(), "", false),
            new AppPlan.Times(now, now, now, now),
            "roster drill app");

    var findings = new AppFindings();
    checker.problems().forEach(findings::fail);
    var kill = new AppFault(AppFault.Kind.KILL, List.of("a"));
    var rounds = List.of(new AppVerdict.Round(kill, OptionalLong.empty(), 0, 0));
    var verdict =
        new AppVerdict(
            plan,
            rounds,
            checker,
            new AppTimeline(List.of()),
            new CodeJudge(new AppTimeline(List.of()), new AppFindings(), true),
            findings,
            Optional.empty());

    assertThat(verdict.toJson()).contains("\"reason\":\"its node was killed\"");
    assertThat(verdict.summary()).contains("| room/<blink>", "and 981 more", "FAIL", "--seed 7");
    assertThat(verdict.html())
        .contains("<td>room/&lt;blink&gt;", "and 1 more")
        .doesNotContain("<blink>", "hunter2");
    assertThat(JsonParser.parseString(verdict.toJson()).getAsJsonObject().getAsJsonArray("lost"))
        .hasSize(1_001);
  }

  private static AppCensus.View named(int count) {
    var names = IntStream.range(0, count).mapToObj(Integer::toString).collect(Collectors.toSet());
    return view("", BOTH, Maps.asMap(names, _ -> new Owner("a1", "a", true)));
  }
}
