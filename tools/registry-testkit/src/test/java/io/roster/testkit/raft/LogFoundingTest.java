package io.roster.testkit.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.junit.internal.SimFolder;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogMessage.Fetch;
import io.roster.node.log.internal.message.LogMessage.Invite;
import io.roster.node.log.internal.message.LogMessage.Pledge;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.wire.LogCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(LoggedFailures.class)
class LogFoundingTest {
  private final RaftSim cluster = RaftSim.of(3);

  @Test
  void a_first_start_waits_for_all_voters_and_says_so() {
    var warnings = LoggedFailures.warnings();
    cluster.start("a");
    cluster.start("b");
    cluster.runMillis(30_000);
    assertThat(cluster.foundings).isEmpty();
    assertThat(warnings).asString().contains("wait for [c]. A new log needs all voters");

    cluster.start("c");
    cluster.recover();
    assertThat(cluster.foundings).containsExactly(false);
  }

  @Test
  void one_voter_s_mark_does_not_speak_for_another_that_has_lost_its_disk() {
    cluster.startMarked("b");
    cluster.startMarked("c");
    cluster.settle();
    cluster.kill(cluster.node("c"));

    cluster.start("b");
    cluster.startMarked("a");
    cluster.runMillis(30_000);

    assertThat(cluster.foundings).containsExactly(false);
  }

  @Test
  void empty_voters_do_not_found_from_an_outdated_list_while_their_wish_names_others() {
    var outdated = cluster.started().node("c");
    cluster.kill(outdated);
    cluster.kill(cluster.outsider());
    cluster.named = RaftSim.names("abd");
    Stream.of("a", "b").map(cluster::node).forEach(cluster::restart);
    cluster.start("d");
    cluster.recover();
    cluster.kill(cluster.node("d"));

    var empty = cluster.start("a");
    cluster.start("b");
    cluster.restart(outdated);
    cluster.runMillis(30_000);

    assertThat(cluster.foundings).containsExactly(false);
    assertThat(empty.sees().waitingFor()).isEqualTo(RaftSim.names("d"));
  }

  @Test
  void a_declared_first_start_needs_a_majority_and_a_late_voter_joins() {
    var alone = cluster.startMarked("b");
    assertThat(cluster.outcome(alone.write()))
        .isEqualTo(new LogOutcome.Refused("the voters have no leader, and wait for [a, c]"));

    cluster.startMarked("c");
    cluster.settle();
    cluster.start("a");
    cluster.recover();

    assertThat(cluster.foundings).containsExactly(false);
    assertThat(alone.sees().voters()).allMatch(it -> it.role() == LogStatus.Role.VOTING);
  }

  @Test
  void a_voter_without_links_warns_only_after_the_time_for_a_slow_start() {
    var warnings = LoggedFailures.warnings();
    cluster.start("a");

    cluster.runMillis(14_000);
    assertThat(warnings).isEmpty();

    cluster.runMillis(2_000);
    assertThat(warnings).singleElement().asString().contains("wait for [b, c]");
  }

  @Test
  void a_voter_that_comes_and_goes_causes_one_warning_in_five_seconds() {
    var warnings = LoggedFailures.warnings();
    cluster.start("z");
    for (int i = 0; i < 14; i++) {
      var voter = cluster.start("a");
      cluster.runMillis(500);
      cluster.kill(voter);
      cluster.runMillis(500);
    }

    assertThat(warnings).hasSize(2).asString().contains("no leader, and wait for");
  }

  @Test
  void an_empty_voter_and_a_stale_one_wait_for_the_third() {
    cluster.started().separate(cluster.node("c"));
    cluster.commit(1);
    cluster.runMillis(1000);
    cluster.separate(cluster.node("a"));

    var empty = cluster.start("b");

    assertThat(cluster.outcome(empty.write())).isInstanceOf(LogOutcome.Refused.class);
    assertThat(empty.sees().waitingFor()).isEqualTo(RaftSim.names("a"));
    cluster.network.heal();
    cluster.recover();
    assertThat(cluster.foundings).containsExactly(false);
  }

  @Test
  void without_a_majority_left_all_voters_found_again_from_the_newest_copy() {
    var five = RaftSim.of(5).started();
    five.separate(five.node("a"));
    five.confirm(five.outsider().write(400_000, RaftSim.PATIENCE));
    five.runMillis(200);
    var seen = five.outsider().view.items;
    var confirmed = List.copyOf(seen.subList(1, seen.size()));
    five.voters().forEach(five::kill);

    Stream.of("b", "c", "d").forEach(five::start);
    Stream.of("a", "e").map(five::node).forEach(five::restart);
    five.network.heal();
    five.recover();

    assertThat(five.foundings).containsExactly(false, true);
    assertThat(five.nodes.values())
        .allSatisfy(it -> assertThat(it.view.items).containsSequence(confirmed));
  }

  @Test
  void a_foreign_log_is_named_and_kept_until_the_operator_moves_it() {
    var survivor = cluster.started().node("c");
    Lineage old = survivor.status.lineage();
    cluster.separate(survivor, cluster.outsider());
    cluster.startMarked("a");
    cluster.confirm(cluster.startMarked("b").write());

    cluster.network.heal();
    cluster.runMillis(5000);

    assertThat(survivor.status.lineage()).isEqualTo(old);
    assertThat(cluster.outsider().sees().troubles())
        .startsWith("voter c: its log is not that of [a, b]. Keep");
    assertThat(cluster.node("a").sees().otherLogs()).containsExactly(survivor.name);
    cluster.wipe(survivor);
    cluster.recover();
  }

  @Test
  void a_voter_with_an_earlier_backup_becomes_a_new_member() throws IOException {
    var voter = cluster.started().followers().getFirst();
    var backup = voter.disk.copy();
    cluster.commit(5);

    var restored = cluster.start(voter.name, backup);
    cluster.runMillis(1000);
    cluster.recover();

    assertThat(restored.stored().id()).isNotEqualTo(voter.stored().id());
    cluster.leader().crash();
    cluster.settle();
  }

  @Test
  void a_restored_voter_does_not_help_a_stale_one_to_lead() throws IOException {
    var leader = cluster.started().leader();
    var voter = cluster.followers().getFirst();
    var backup = voter.disk.copy();
    cluster.separate(cluster.followers().getLast());
    cluster.commit(5);
    cluster.runMillis(500);
    cluster.kill(leader);
    cluster.network.heal();

    var restored = cluster.start(voter.name, backup);
    cluster.runMillis(5000);

    assertThat(restored.sees().waitingFor()).containsExactly(leader.name);
    cluster.restart(leader);
    cluster.recover();
    assertThat(cluster.foundings).containsExactly(false);
  }

  @Test
  void voters_that_are_all_restored_beside_a_running_node_found_again() throws IOException {
    var backups = new TreeMap<NodeName, SimFolder>();
    for (var voter : cluster.started().voters()) {
      backups.put(voter.name, voter.disk.copy());
    }
    cluster.commit(5);
    cluster.runMillis(500);
    cluster.voters().forEach(cluster::kill);

    backups.forEach(cluster::start);
    cluster.runMillis(1000);
    cluster.recover();

    assertThat(cluster.foundings).containsExactly(false, true);
  }

  @Test
  void a_directory_that_returns_after_its_replacement_becomes_a_new_member() {
    var old = cluster.started().node("a");
    cluster.wipe(old);
    cluster.recover();

    var returned = cluster.restart(old);
    cluster.recover();

    assertThat(returned.stored().id()).isNotEqualTo(old.stored().id());
    assertThat(cluster.foundings).containsExactly(false);
  }

  @Test
  void a_voter_that_obeys_a_stale_invitation_returns_without_a_founding() {
    var voter = cluster.started().followers().getFirst();
    cluster.runMillis(1000);
    VoterDisk disk = voter.stored();
    var invite =
        new Invite(new Pledge(1, cluster.leader().stored().id(), disk.id()), disk, disk.lineage());

    var _ =
        cluster
            .leader()
            .send(voter.name, Lane.control(), new Frame(Feature.NAMES, LogCodec.encode(invite)));
    cluster.runMillis(1000);
    cluster.recover();

    assertThat(voter.stored().id()).isNotEqualTo(disk.id());
    assertThat(cluster.foundings).containsExactly(false);
  }

  @Test
  void a_pledge_survives_a_restart_and_prevents_a_rival_founding() {
    var resume = cluster.stall(it -> it.is(Fetch.class));
    var chair = cluster.startMarked("a");
    var pledged = cluster.startMarked("b");
    cluster.await("founded", () -> !chair.status.lineage().isEmpty());
    cluster.kill(chair);
    resume.run();

    cluster.restart(pledged);
    cluster.start("c");
    cluster.runMillis(10_000);

    assertThat(cluster.foundings).containsExactly(false);
    cluster.restart(chair);
    cluster.recover();
  }

  @Test
  void a_damaged_voter_is_named_and_stays_out_while_its_node_works() throws IOException {
    var disk = folderWith("damage".getBytes(StandardCharsets.UTF_8));

    var damaged = cluster.started().start(new NodeName("a"), disk);
    cluster.runMillis(15_000);
    cluster.settle();

    assertThat(damaged.status.disk()).isEmpty();
    assertThat(cluster.outsider().sees().troubles()).contains("voter a", disk.path());
  }

  @Test
  void a_lost_last_commit_is_damage_if_the_voter_has_run_for_another_tick() throws IOException {
    var voter = cluster.started().followers().getFirst();
    cluster.commit(1);
    cluster.runMillis(100);
    var disk = voter.disk.copy();
    try (var file = disk.open("log")) {
      byte[] bytes = new byte[(int) file.size()];
      file.read(0, bytes, bytes.length);
      int last = IntStream.range(0, bytes.length).filter(it -> bytes[it] != 0).max().orElseThrow();
      file.write(last / 512 * 512L, new byte[512], 512);
    }

    cluster.start(voter.name, disk);
    cluster.runMillis(1000);

    assertThat(cluster.outsider().sees().troubles()).contains("damaged");
  }

  @Test
  void marked_voters_beside_a_damaged_one_assume_that_changes_are_lost() throws IOException {
    cluster.start(new NodeName("a"), folderWith("damage".getBytes(StandardCharsets.UTF_8)));
    cluster.startMarked("b");
    cluster.startMarked("c");

    cluster.runMillis(14_000);
    assertThat(cluster.foundings).isEmpty();
    cluster.runMillis(3000);
    assertThat(cluster.foundings).containsExactly(true);
  }

  @Test
  void the_log_that_two_wrongly_marked_voters_have_displaced_can_be_chosen() {
    var survivor = cluster.started().node("c");
    cluster.commit(3);
    var confirmed = cluster.outsider().view.items.stream().skip(1).toList();
    cluster.separate(survivor, cluster.outsider());
    cluster.startMarked("a");
    cluster.confirm(cluster.startMarked("b").write());
    cluster.network.heal();
    cluster.runMillis(5000);

    cluster.kill(cluster.node("b"));
    cluster.start("a");
    cluster.start("b");
    cluster.recover();

    assertThat(cluster.foundings).containsExactly(false, false, true);
    assertThat(cluster.outsider().view.items).containsSequence(confirmed);
  }

  @Test
  void empty_voters_wait_for_the_third_if_another_node_remembers_its_log() {
    var survivor = cluster.started().node("c");
    var outsider = cluster.outsider();
    cluster.nodes.values().forEach(cluster::kill);

    cluster.restart(outsider);
    var empty = cluster.start("a");
    cluster.start("b");
    cluster.runMillis(20_000);

    assertThat(cluster.foundings).containsExactly(false);
    assertThat(empty.sees().waitingFor()).containsExactly(survivor.name);
    cluster.restart(survivor);
    cluster.recover();
    assertThat(cluster.foundings).containsExactly(false, true);
  }

  @Test
  void a_replaced_log_grants_nothing_and_stops_for_good_when_it_hears_of_its_successor() {
    var old = List.of(cluster.started().node("b"), cluster.node("c"));
    old.forEach(cluster::wipe);
    cluster.recover();
    cluster.commit(3);
    var confirmed = cluster.outsider().view.items.stream().skip(1).toList();
    cluster.separate(cluster.node("a"), cluster.outsider());

    old.forEach(cluster::restart);
    cluster.await("a leader", () -> cluster.node("b").sees().leader().isPresent());
    assertThat(cluster.node("b").sees().doubt().orElseThrow()).contains("of [a]");

    var resume = cluster.stall(it -> it.is(Invite.class));
    cluster.network.heal();
    cluster.runMillis(1000);
    cluster.separate(cluster.node("a"), cluster.outsider());
    old.forEach(cluster::restart);
    cluster.runMillis(20_000);
    assertThat(cluster.anyLeader()).isEmpty();

    resume.run();
    cluster.network.heal();
    cluster.recover();
    assertThat(cluster.node("b").view.items).containsSequence(confirmed);
  }

  @Test
  void an_empty_voter_does_not_vouch_for_an_old_log() {
    var old = List.of(cluster.started().node("b"), cluster.node("c"));
    old.forEach(cluster::wipe);
    cluster.recover();
    cluster.kill(cluster.outsider());

    cluster.wipe(cluster.node("a"));
    old.forEach(cluster::restart);
    cluster.recover();

    for (String voter : List.of("a", "b", "c")) {
      assertThat(cluster.node(voter).sees().doubt().orElseThrow()).contains("of [a]");
    }
  }

  @Test
  void a_majority_doubts_its_log_for_a_while_but_only_if_all_of_it_has_restarted() {
    cluster.started().kill(cluster.node("c"));
    var first = cluster.restart(cluster.node("a"));
    cluster.settle();
    assertThat(first.sees().doubt()).isEmpty();

    cluster.kill(cluster.node("b"));
    var second = cluster.restart(first);
    cluster.runMillis(20_000);
    cluster.restart(cluster.node("b"));
    cluster.settle();
    cluster.simulation.runFor(RaftSim.DOUBT.minusSeconds(1));
    assertThat(second.sees().doubt()).isPresent();

    cluster.runMillis(2000);
    assertThat(second.sees().doubt()).isEmpty();
  }

  @Test
  void a_damaged_memory_is_reported_and_replaced() throws IOException {
    var outsider = cluster.started().outsider();
    var warnings = LoggedFailures.warnings();
    try (var file = outsider.disk.open("seen")) {
      file.write(file.size() - 1, new byte[] {42}, 1);
      file.sync();
    }

    var next = cluster.restart(outsider);
    cluster.settle();
    cluster.restart(next);

    assertThat(warnings).singleElement().asString().contains("ignores", "damaged");
  }

  @Test
  void a_founding_succeeds_although_the_newest_copy_takes_long_to_apply() {
    cluster.started().node("c").loadTime = Duration.ofSeconds(5);

    cluster.start("a");
    cluster.start("b");
    cluster.recover();

    assertThat(cluster.foundings).containsExactly(false, true);
  }

  private static SimFolder folderWith(byte[] log) throws IOException {
    var folder = new SimFolder();
    try (var file = folder.open("log")) {
      file.write(0, log, log.length);
    }
    return folder;
  }
}
