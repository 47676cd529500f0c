package io.roster.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.StateDigest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A voter applies one entry wrongly. Only the digests can expose that. */
@ExtendWith(LoggedFailures.class)
class DivergenceTest {
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void a_follower_that_differs_stops_in_a_quiet_cluster_and_no_view_is_replaced(int size) {
    var cluster = started(size);
    cluster.runMillis(11_000); // At the start, a follower may have fed a view.
    var wrong = cluster.followers().getFirst();

    corrupt(cluster, wrong);
    cluster.runMillis(11_000);

    assertStoppedAlone(cluster, wrong);
    assertThat(cluster.nodes.values()).allMatch(it -> it.view.restores == 1);
  }

  @Test
  void a_log_that_never_rests_is_compared_twice_a_minute() {
    var cluster = started(3);
    cluster.dueNanos = Long.MAX_VALUE - 1;
    var wrong = cluster.followers().getFirst();

    corrupt(cluster, wrong);
    cluster.runMillis(31_000);

    assertStoppedAlone(cluster, wrong);
  }

  @Test
  void each_snapshot_is_compared() {
    var cluster = RaftSim.of(3).started();
    cluster.expectDivergence();
    var wrong = cluster.followers().getFirst();

    corrupt(cluster, wrong);
    cluster.commit(RaftSim.SNAPSHOT);
    cluster.runMillis(1000);

    assertStoppedAlone(cluster, wrong);
  }

  @Test
  void a_state_that_changes_without_an_entry_is_noticed() {
    var cluster = started(3);
    cluster.runMillis(11_000);
    var wrong = cluster.followers().getFirst();

    wrong.ledger().corrupt();
    cluster.runMillis(61_000);

    assertStoppedAlone(cluster, wrong);
  }

  @Test
  void a_leader_that_differs_is_replaced_and_so_is_each_view_that_it_fed_without_going_back() {
    var cluster = started(3);
    var wrong = cluster.leader();
    corrupt(cluster, wrong);
    cluster.commit(3);
    var seen = List.copyOf(cluster.outsider().view.items);
    assertThat(seen).contains(Ledger.WRONG);

    cluster.await("replaced", () -> cluster.outsider().view.restores == 2);

    assertThat(cluster.outsider().view.items).hasSameSizeAs(seen);
    cluster.runMillis(100); // for the news of its stop
    assertStoppedAlone(cluster, wrong);
    assertCorrectViews(cluster);
  }

  @Test
  void a_former_leader_costs_the_views_only_if_it_fed_them_since_its_state_was_last_shared() {
    var cluster = started(3);
    var wrong = cluster.leader();
    wrong.part.giveWay(true);
    cluster.runMillis(12_000);

    corrupt(cluster, wrong);
    cluster.runMillis(11_000);

    assertStoppedAlone(cluster, wrong);
    assertThat(cluster.nodes.values()).allMatch(it -> it.view.restores == 1);
  }

  @Test
  void a_view_is_replaced_even_if_its_node_missed_the_stop_of_the_voter() {
    var cluster = started(3);
    var wrong = cluster.leader();
    var absent = cluster.outsider();
    var resume =
        cluster.stall(
            it ->
                it.to().equals(absent)
                    && it.message() instanceof Status sent
                    && (!it.from().equals(wrong) || sent.hasDiverged())
                    && (sent.hasDiverged() || !sent.digests().isEmpty()));
    corrupt(cluster, wrong);
    // It hears the others a moment later, so that its last digest leaves before it stops.
    var hear =
        cluster.stall(
            it ->
                it.to().equals(wrong)
                    && it.is(Status.class)
                    && !it.from().status.digests().isEmpty());
    cluster.await("a digest", () -> !wrong.status.digests().isEmpty());
    cluster.runMillis(10); // until it has arrived
    hear.run();
    cluster.await("stopped", () -> wrong.status.hasDiverged());

    cluster.wipe(wrong);
    resume.run();
    cluster.recover();

    assertCorrectViews(cluster);
  }

  @Test
  void it_keeps_its_log_and_stays_out_after_a_restart_until_its_folder_is_replaced()
      throws IOException {
    var cluster = started(3);
    var wrong = cluster.followers().getFirst();
    corrupt(cluster, wrong);
    cluster.await("stopped", () -> wrong.status.hasDiverged());

    var restarted = cluster.restart(wrong);
    cluster.runMillis(3000);

    assertStoppedAlone(cluster, restarted);
    assertThat(restarted.disk.exists("log")).isTrue();
    cluster.wipe(restarted);
    cluster.recover();
    cluster.runMillis(11_000);
    assertThat(differing(cluster)).isEmpty();
  }

  @Test
  void a_mark_that_cannot_be_stored_is_stored_when_the_disk_works_again() {
    var cluster = started(3);
    var wrong = cluster.followers().getFirst();
    corrupt(cluster, wrong);
    cluster.runMillis(1000);
    wrong.disk.failAfter(0);
    cluster.await("stopped", () -> wrong.status.hasDiverged());

    wrong.disk.failAfter(Long.MAX_VALUE);
    cluster.runMillis(3000);
    var restarted = cluster.restart(wrong);
    cluster.runMillis(3000);

    assertStoppedAlone(cluster, restarted);
  }

  @Test
  void a_wrong_snapshot_on_disk_is_noticed_after_a_restart_of_all_voters() {
    var cluster = RaftSim.of(3).started();
    cluster.expectDivergence();
    var wrong = cluster.followers().getFirst();
    wrong.announces = withDigests(_ -> List.of());
    var _ = cluster.stall(it -> it.to().equals(wrong) && it.is(Status.class));
    corrupt(cluster, wrong);
    cluster.commit(RaftSim.SNAPSHOT);
    cluster.runMillis(1000);
    assertThat(wrong.status.hasDiverged()).isFalse();

    cluster.voters().forEach(cluster::restart);
    cluster.runMillis(13_000);

    assertStoppedAlone(cluster, cluster.node(wrong.name.value()));
  }

  @Test
  void a_voter_that_cannot_hear_the_verdict_feeds_no_view() {
    var cluster = started(5);
    var wrong = cluster.leader();
    var _ =
        cluster.stall(
            it ->
                it.to().equals(wrong)
                    && it.message() instanceof Status sent
                    && !sent.digests().isEmpty());
    corrupt(cluster, wrong);
    cluster.await("outvoted", () -> differing(cluster).equals(List.of(wrong.name.value())));

    cluster.start("z");
    cluster.runMillis(1000);

    assertThat(wrong.leads()).isTrue();
    assertThat(cluster.outsider().view.items).isNotEmpty().doesNotContain(Ledger.WRONG);
    assertThat(cluster.outsider().view.restores).isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void without_a_majority_for_any_state_nobody_stops_and_all_nodes_report_it(int size) {
    var cluster = started(size);
    for (int i = 0; i < size; i++) {
      for (int times = 0; times < i; times++) {
        cluster.voters().get(i).ledger().corrupt();
      }
    }

    cluster.runMillis(11_000);

    assertThat(cluster.allVote()).isTrue();
    assertThat(differing(cluster)).hasSize(size);
    assertThat(cluster.nodes.values()).allMatch(it -> it.sees().dispute().isPresent());
  }

  @Test
  void a_view_is_replaced_at_once_if_the_digest_of_its_former_source_is_the_last_news() {
    var cluster = started(2);
    var wrong = cluster.leader();
    corrupt(cluster, wrong);
    wrong.part.giveWay(true);
    var resume =
        cluster.stall(
            it ->
                it.from().equals(wrong)
                    && it.to().equals(cluster.outsider())
                    && it.message() instanceof Status sent
                    && !sent.digests().isEmpty());
    cluster.runMillis(13_000);
    assertThat(cluster.outsider().view.items).contains(Ledger.WRONG);

    resume.run();
    cluster.runMillis(200);

    assertThat(cluster.outsider().view.items).doesNotContain(Ledger.WRONG);
  }

  @Test
  void voters_without_digests_outvote_nobody() {
    var cluster = started(3);
    var wrong = cluster.followers().getFirst();
    cluster.leader().announces = withDigests(_ -> List.of());

    corrupt(cluster, wrong);
    cluster.runMillis(11_000);

    assertThat(cluster.allVote()).isTrue();
    assertThat(differing(cluster)).hasSize(2).doesNotContain(cluster.leader().name.value());
  }

  @Test
  void digests_of_another_scheme_are_not_compared() {
    var cluster = started(3);
    for (var upgraded : cluster.followers()) {
      upgraded.announces =
          withDigests(
              all ->
                  all.stream()
                      .map(it -> new StateDigest(it.scheme() + 1, it.log(), it.index(), 0, 7))
                      .toList());
    }

    cluster.runMillis(11_000);

    assertThat(cluster.voters()).noneMatch(it -> it.status.digests().isEmpty());
    assertThat(cluster.allVote()).isTrue();
    assertThat(differing(cluster)).isEmpty();
  }

  @Test
  void a_voter_keeps_eight_digests() {
    var cluster = RaftSim.of(1).started();

    cluster.commit(10 * RaftSim.SNAPSHOT);

    assertThat(cluster.leader().status.digests()).hasSize(8);
  }

  @Test
  void commands_go_on_while_a_digest_takes_long() {
    var cluster = started(3);
    cluster.commit(500);
    cluster.voters().forEach(it -> it.chunkTime = Duration.ofMillis(4));
    cluster.runMillis(10_200);

    assertThat(cluster.confirm(cluster.outsider().write())).isLessThan(Duration.ofMillis(100));

    assertThat(cluster.leader().status.digests()).isEmpty();
    cluster.runMillis(3000);
    assertThat(cluster.leader().status.digests()).hasSize(1);
  }

  /** Its voters take no snapshots. */
  private static RaftSim started(int size) {
    var cluster = RaftSim.of(size);
    cluster.snapshotEntries = 1 << 15;
    cluster.expectDivergence();
    return cluster.started();
  }

  private static void corrupt(RaftSim cluster, SimLogNode voter) {
    cluster.runMillis(100);
    voter.ledger().failsNext = true;
    cluster.commit(1);
  }

  private static UnaryOperator<Status> withDigests(UnaryOperator<List<StateDigest>> change) {
    return it ->
        new Status(
            it.disk(),
            it.voters(),
            it.term(),
            it.leader(),
            it.lags(),
            it.trouble(),
            it.givesWay(),
            it.progress(),
            it.isUsed(),
            it.refusal(),
            change.apply(it.digests()),
            it.hasDiverged(),
            it.hasDoubt(),
            it.graceNanos());
  }

  private static List<String> differing(RaftSim cluster) {
    return cluster.outsider().sees().voters().stream()
        .filter(LogStatus.Seat::differs)
        .map(it -> it.name().value())
        .toList();
  }

  private static void assertStoppedAlone(RaftSim cluster, SimLogNode wrong) {
    assertThat(cluster.voters()).filteredOn(it -> it.status.hasDiverged()).containsExactly(wrong);
    assertThat(wrong.status.disk()).isEmpty();
    assertThat(wrong.status.trouble()).contains("While the other voters have a leader");
    assertThat(differing(cluster)).containsExactly(wrong.name.value());
    assertThat(cluster.outsider().sees().dispute()).isEmpty();
    cluster.settle();
  }

  private static void assertCorrectViews(RaftSim cluster) {
    cluster.settle();
    cluster.runMillis(1000);
    assertThat(cluster.nodes.values())
        .allSatisfy(
            it ->
                assertThat(it.view.items)
                    .isEqualTo(cluster.outsider().view.items)
                    .doesNotContain(Ledger.WRONG));
  }
}
