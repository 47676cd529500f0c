package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SessionTest {

  private static final Workload FAST = Workload.rate("fast", _ -> Rounds.of(300));

  private final List<String> progress = new ArrayList<>();

  @Test
  void one_measurement_gives_a_row_per_comparison() throws Exception {
    int[] measured = {0};
    var work = Workload.rate("cast", _ -> Rounds.of(++measured[0]));
    var one = StubPeer.with(Map.of("cast", 0.5));
    var other = StubPeer.with(Map.of("tell", 0.25));

    var result = run(work.versus(one, "cast", 2).versus(other, "tell", 5));

    assertThat(measured[0]).isEqualTo(1);
    assertThat(result.rows()).extracting(ResultRow::ratio).containsExactly(2.0, 4.0);
    assertThat(result.rows()).extracting(ResultRow::met).containsExactly(true, false);
    assertThat(result.failures()).isEmpty();
  }

  @Test
  void a_peer_that_is_not_installed_is_no_failure() throws Exception {
    var result = run(FAST.versus(StubPeer.ABSENT, "fast", 2));

    assertThat(result.failures()).isEmpty();
    assertThat(result.rows().getFirst().ours()).isEqualTo(Rounds.of(300));
    assertThat(result.rows().getFirst().met()).isNull();
    assertThat(progress).contains("peer is not installed: no comparison of works");
  }

  @Test
  void a_workload_without_a_peer_or_goal_has_a_row() throws Exception {
    assertThat(run(FAST).rows())
        .containsExactly(
            new ResultRow(
                "fast", "1/s", Rounds.of(300), null, null, null, new Threshold.None(), null));
  }

  @Test
  void a_failed_peer_is_reported() throws Exception {
    var result = run(FAST.versus(StubPeer.FAILING, "fast", 2));

    assertThat(result.rows().getFirst().ours()).isEqualTo(Rounds.of(300));
    assertThat(result.rows().getFirst().theirs()).isNull();
    assertThat(result.failures()).containsExactly("peer: java.io.IOException: it fell over");
  }

  @Test
  void a_missing_peer_result_is_a_failure() throws Exception {
    var result = run(FAST.versus(StubPeer.with(Map.of("slow", 1.0)), "fast", 2));

    assertThat(result.failures()).containsExactly("peer: expected a figure for fast, got: none");
  }

  @Test
  void a_failed_workload_affects_only_its_row() throws Exception {
    var broken =
        Workload.rate(
            "broken",
            _ -> {
              throw new IllegalStateException("no luck");
            });
    var peer = StubPeer.with(Map.of("broken", 1.0, "fast", 100.0));

    var result = run(broken.versus(peer, "broken", 2), FAST.versus(peer, "fast", 2));

    assertThat(result.rows()).extracting(ResultRow::ours).containsExactly(null, Rounds.of(300));
    assertThat(result.rows()).extracting(ResultRow::met).containsExactly(null, true);
    assertThat(result.failures())
        .containsExactly("broken: java.lang.IllegalStateException: no luck");
  }

  @Test
  void a_late_peer_runs_once_after_all_groups() throws Exception {
    var steps = new ArrayList<String>();
    var peer = StubPeer.with(Map.of("a", 100.0, "b", 50.0)).late(() -> steps.add("stop"));
    var groups =
        Stream.of("a", "b")
            .map(key -> Group.of(key, FAST.versus(peer, key)).after(() -> steps.add(key)))
            .toList();

    var result = Session.run(new Suite("suite", groups), Effort.QUICK, progress::add);

    assertThat(steps).containsExactly("a", "b", "stop");
    assertThat(result.rows()).extracting(ResultRow::ratio).containsExactly(3.0, 6.0);
  }

  private Suite.Result run(Workload... workloads) throws InterruptedException {
    var suite = new Suite("suite", List.of(new Group("works", List.of(workloads))));
    return Session.run(suite, Effort.QUICK, progress::add);
  }
}
