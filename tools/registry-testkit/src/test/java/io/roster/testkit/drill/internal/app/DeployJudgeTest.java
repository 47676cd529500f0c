package io.roster.testkit.drill.internal.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.roster.core.internal.holder.HolderEvent;
import io.roster.core.internal.holder.HolderEvent.Fact;
import io.roster.core.internal.holder.HolderKind;
import io.roster.node.admin.internal.probe.NodeProbe;
import io.roster.node.admin.internal.probe.StatePage.Unreadable;
import io.roster.testkit.drill.internal.app.DeployJudge.Excuse;
import io.roster.testkit.drill.internal.app.DeployJudge.Finding;
import io.roster.testkit.drill.internal.app.DeployJudge.Reading;
import io.roster.testkit.drill.internal.app.DeployJudge.Step;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeployJudgeTest {
  private static final List<AppFault> STEPS = AppFault.deploy(List.of("a", "b", "c"));
  private static final Reading READS_ALL = new Reading(5, List.of(), 0);

  private final DeployJudge judge = new DeployJudge();
  private int begun;

  @Test
  void a_deploy_kills_the_canary_and_rolls_back_in_reverse() {
    assertThat(STEPS)
        .hasToString(
            "[upgrade a, kill a, upgrade b, upgrade c, roll back c, roll back b, roll back a]");
  }

  @Test
  void a_failed_call_fails_the_drill_in_the_step_in_which_it_has_ended() {
    beginUpTo("upgrade a");
    add(9_000, Fact.SUCCEEDS, "", 7);
    fail("cart/ada", 9_000, 11_000);
    fail("cart/ada", 12_000, 12_001);

    assertThat(judge.steps())
        .extracting(Step::name, Step::calls, Step::failed)
        .containsExactly(tuple("old build", 7L, 0L), tuple("upgrade a", 2L, 2L));
    assertThat(findings().complaints()).containsExactly("expected no failed call, got: 2");
  }

  @Test
  void only_calls_between_the_kill_and_its_detection_were_under_way() {
    beginUpTo("kill a"); // at 20 s
    seeAt(20_500, Set.of("a", "b", "c"));
    seeAt(21_000, Set.of("b", "c"));
    seeAt(23_000, Set.of("b", "c"));
    fail("ended before", 19_000, 19_999);
    fail("spans the kill", 19_000, 24_000);
    fail("unnoticed", 21_000, 26_000);
    fail("began after", 21_001, 26_000);

    assertThat(judge.steps().stream().flatMap(it -> it.failedCalls().stream()))
        .extracting(Finding::name, Finding::excuse)
        .containsExactly(
            tuple("ended before", Excuse.NONE),
            tuple("spans the kill", Excuse.UNDER_WAY),
            tuple("unnoticed", Excuse.UNDER_WAY),
            tuple("began after", Excuse.NONE));
  }

  @Test
  void a_state_is_unreadable_if_the_node_of_its_worker_cannot_read_it() {
    beginUpTo("upgrade a");
    read(refuses("cart/idle", "a"), refuses("cart/newer", "a"), refuses("cart/newer", ""));

    assertThat(judge.steps().getLast().unreadable())
        .extracting(Finding::name, Finding::place)
        .containsExactly(tuple("cart/idle", "a"));
    assertThat(findings().complaints()).containsExactly("expected no unreadable state, got: 1");
  }

  @Test
  void a_state_that_only_the_killed_node_reads_is_listed_apart_with_its_calls() {
    killWhile(refuses("cart/ada", "b"), refuses("cart/ada", "b"));
    read(READS_ALL, refuses("cart/ada", "a"), refuses("cart/ada", "a"));

    assertThat(findings().complaints()).isEmpty();
    var report = new DeploySummary(judge.steps());
    assertThat(report.overview().rows().getLast())
        .containsExactly("kill a", "1", "0", "1", "5", "0", "1", "0");
    assertThat(report.json().toString()).contains("\"apart\":\"only-killed-node\"");
  }

  @Test
  void the_kill_is_no_excuse_if_a_running_node_reads_the_state() {
    killWhile(refuses("cart/ada", "b"), READS_ALL);
    read(READS_ALL, READS_ALL, READS_ALL);

    assertThat(findings().complaints()).hasSize(2);
  }

  @Test
  void the_kill_is_no_excuse_if_the_killed_node_cannot_read_the_state_either() {
    killWhile(refuses("cart/ada", "b"), refuses("cart/ada", "b"));
    read(refuses("cart/ada", "c"), READS_ALL, READS_ALL);

    assertThat(findings().complaints()).hasSize(2);
  }

  @Test
  void a_type_may_be_missing_only_from_the_old_build() {
    var lacks = new Reading(5, List.of(new Unreadable("wish/ada", "", true, "no type")), 0);
    beginUpTo("upgrade c");
    read(lacks, lacks, lacks);
    beginUpTo("roll back a");
    read(lacks, lacks, lacks);

    assertThat(judge.steps().stream().flatMap(it -> it.unreadable().stream()))
        .extracting(Finding::excuse)
        .containsExactly(Excuse.NONE, Excuse.NEW_TYPE);
  }

  @Test
  void moves_are_counted_across_the_restart_of_a_node() {
    read(moved(4), moved(1), moved(0));
    beginUpTo("upgrade a");
    read(moved(3), moved(3), moved(1));

    assertThat(judge.steps()).extracting(Step::moves).containsExactly(5L, 6L);
  }

  @Test
  void failures_beyond_the_limit_are_counted_and_never_excused() {
    beginUpTo("kill a");
    for (int i = 0; i < DeployJudge.FAILED_CALLS_MAX + 2; i++) {
      fail("cart/" + i, 19_000, 21_000);
    }
    fail("cart/0", 19_000, 21_000);

    assertThat(judge.steps().getLast().failedCalls()).hasSize(DeployJudge.FAILED_CALLS_MAX);
    assertThat(findings().complaints()).containsExactly("expected no failed call, got: 2");
  }

  @Test
  void alike_failures_share_a_row() {
    fail("cart/ada", 0, 1_000);
    fail("cart/bob", 0, 2_000);

    assertThat(new DeploySummary(judge.steps()).tables().values().iterator().next().rows())
        .containsExactly(
            List.of("2", "old build", "00:00:01.000", "cart/ada, cart/bob", "cart/ada is down"));
  }

  @Test
  void a_step_without_calls_gets_a_note() {
    add(1, Fact.SUCCEEDS, "", 7);
    beginUpTo("upgrade a");

    assertThat(findings().notes()).singleElement().asString().contains("in: upgrade a.");
  }

  /** The steps begin at 10 s, 20 s and so on. */
  private void beginUpTo(String step) {
    do {
      judge.begin(STEPS.get(begun), Duration.ofSeconds(10L * ++begun));
    } while (!STEPS.get(begun - 1).toString().equals(step));
  }

  private void killWhile(Reading b, Reading c) {
    beginUpTo("kill a");
    seeAt(21_000, Set.of("b", "c"));
    fail("cart/ada", 22_000, 22_001);
    judge.read(Map.of("b", b, "c", c), Duration.ZERO);
  }

  private void seeAt(long millis, Set<String> members) {
    var status = new NodeProbe.Status("", members, List.of(), List.of(), List.of());
    var view = new AppCensus.View(status, Map.of());
    judge.see(new AppCensus(Duration.ofMillis(millis), Map.of("b", view, "c", view)));
  }

  private void read(Reading a, Reading b, Reading c) {
    judge.read(Map.of("a", a, "b", b, "c", c), Duration.ZERO);
  }

  private static Reading refuses(String worker, String belongsOn) {
    return new Reading(5, List.of(new Unreadable(worker, belongsOn, false, "version 2")), 0);
  }

  private static Reading moved(long in) {
    return new Reading(5, List.of(), in);
  }

  private void fail(String name, long fromMs, long untilMs) {
    add(untilMs, Fact.FAILS, name, untilMs - fromMs);
  }

  private void add(long atMs, Fact fact, String name, long number) {
    var event = new HolderEvent(0, fact, 0, HolderKind.PROCESS, name, number, name + " is down");
    var jvm = new AppJournals.Jvm("client 1", "1.tsv");
    judge.add(new AppJournals.Entry(Duration.ofMillis(atMs), jvm, Optional.of(event)), event);
  }

  private AppFindings findings() {
    var findings = new AppFindings();
    new DeploySummary(judge.steps()).addTo(findings);
    return findings;
  }
}
