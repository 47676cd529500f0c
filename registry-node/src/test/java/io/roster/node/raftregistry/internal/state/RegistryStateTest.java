package io.roster.node.raftregistry.internal.state;

import static io.roster.node.raftregistry.internal.state.StateRig.A;
import static io.roster.node.raftregistry.internal.state.StateRig.B;
import static io.roster.node.raftregistry.internal.state.StateRig.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.log.internal.ReplicatedLog;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryCommand.BeginTenure;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Drop;
import io.roster.node.raftregistry.internal.format.RegistryCommand.EndLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.EndTenure;
import io.roster.node.raftregistry.internal.format.RegistryCommand.IfTaken;
import io.roster.node.raftregistry.internal.format.RegistryCommand.MoveLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.RaiseVersion;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Register;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Take;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Vouch;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Cancelled;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Full;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Granted;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Refused;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Renewed;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Taken;
import io.roster.node.raftregistry.internal.format.RegistryDecision.TooEarly;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RegistryStateTest {

  private static final ProcessName NAME = new ProcessName("n");

  private final StateRig rig = new StateRig(Optional.empty());

  private static Take take(LeaseKey key, long generation, long since) {
    return new Take(key, NAME, Map.of(), generation, false, since, 0);
  }

  private static Register register(Pid pid) {
    return new Register(NAME, pid, Map.of(), IfTaken.FAIL, Optional.empty(), 0);
  }

  @Test
  void the_version_only_grows_and_outlasts_snapshots_and_foundings() {
    assertThat(rig.view.version()).isEqualTo(8);

    rig.run(new RaiseVersion(9));
    rig.restartTwin();
    rig.run(new RaiseVersion(8));
    assertThat(rig.view.version()).isEqualTo(9);

    rig.found(true);
    var restored = new RegistryData();
    restored.restore(rig.snapshot());
    assertThat(restored.version()).isEqualTo(9);
  }

  @Test
  void a_log_of_a_later_version_is_refused_with_the_remedy() {
    assertThatThrownBy(() -> rig.run(new RaiseVersion(ClusterFeature.NEWEST + 1)))
        .hasMessageContaining("keep the files, and start the newer Roster again");
  }

  @Test
  void a_late_end_of_a_tenure_spares_the_next() {
    long first = rig.view.tenure(B).orElseThrow().number();
    long second = ((Granted) rig.run(B, new BeginTenure(0))).token();
    rig.run(B, register(rig.pid(B)));

    rig.run(new EndTenure(B, first));
    assertThat(rig.table.claim("n")).isPresent();

    rig.run(new EndTenure(B, second));
    assertThat(rig.table.claim("n")).isEmpty();
    assertThat(rig.run(B, register(rig.pid(B)))).isInstanceOf(Refused.class);
  }

  @Test
  void a_delayed_request_does_not_undo_one_of_a_later_generation() {
    LeaseKey key = rig.open(10);
    rig.run(new Drop(key, NAME, 1));
    rig.restartTwin();

    assertThat(rig.run(take(key, 0, Take.NO_WAIT))).isInstanceOf(Refused.class);
    assertThat(rig.run(take(key, 2, Take.NO_WAIT))).isInstanceOf(Granted.class);
    assertThat(rig.run(new Drop(key, NAME, 1))).isInstanceOf(Refused.class);
  }

  @ParameterizedTest(name = "version {0}")
  @ValueSource(ints = {8, 9, 10})
  void a_release_cancels_only_the_earlier_waits_of_its_lease(int version) {
    rig.run(new RaiseVersion(version));
    LeaseKey holder = rig.open(10);
    LeaseKey waiter = rig.open(10);
    rig.run(take(holder, 0, Take.NO_WAIT));
    long early = ((Taken) rig.run(take(waiter, 0, Take.NO_WAIT))).releases();
    rig.run(new Drop(waiter, NAME, 0));
    long late = ((Taken) rig.run(take(waiter, 0, Take.NO_WAIT))).releases();
    rig.run(new Drop(holder, NAME, 0));
    rig.restartTwin();

    assertThat(rig.run(take(waiter, 0, early)))
        .isEqualTo(version < 10 ? new Refused("a release has ended the wait") : new Cancelled());
    assertThat(rig.run(take(waiter, 0, late))).isInstanceOf(Granted.class);
  }

  @Test
  void the_exit_of_a_former_process_does_not_end_a_lease() {
    LeaseKey key = rig.open(10);
    Pid former = rig.view.lease(key).orElseThrow().pid();
    rig.run(B, new MoveLease(key, former, rig.pid(B)));

    rig.run(new EndLease(key, EndCause.LOST, "killed", Optional.of(former)));

    assertThat(rig.renew(key)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "true, 0, 10, 66000",
    "true, 0, 70, 77000",
    "true, 15, 10, 16500",
    "true, 90, 60, 99000",
    "false, 20, 10, 22000"
  })
  void after_a_founding_grants_wait_for_the_longest_lease(
      boolean isAgain, int longest, int ttl, long waitMillis) {
    var founded = new StateRig(Optional.of(Duration.ofSeconds(longest)));
    founded.open(ttl);
    if (isAgain) {
      founded.pass(ttl * SECOND - 1);
      founded.found(true);
      founded.run(new Vouch(List.of()));
    }
    LeaseKey key = founded.open(10);
    for (long millis = 0; millis < waitMillis; millis += 500) {
      assertThat(founded.run(take(key, 0, Take.NO_WAIT))).isInstanceOf(TooEarly.class);
      assertThat(founded.run(register(founded.pid(A)))).isInstanceOf(TooEarly.class);
      founded.pass(SECOND / 2);
      assertThat(founded.renew(key)).isTrue();
    }
    assertThat(founded.run(take(key, 0, Take.NO_WAIT))).isInstanceOf(Granted.class);
  }

  @Test
  void known_leases_renew_through_foundings_and_learn_the_last_token_that_was_kept() {
    LeaseKey key = rig.open(10);
    var renewal = new RegistryCommand.RenewLeases(List.of(key));
    long token = ((Granted) rig.run(take(key, 0, Take.NO_WAIT))).token();
    for (int i = 0; i < 2; i++) {
      rig.pass(9 * SECOND);
      rig.found(true);
      rig.run(new Vouch(List.of()));
    }

    for (int i = 0; i < 7; i++) {
      rig.pass(9 * SECOND);
      assertThat(rig.run(renewal)).isEqualTo(new Renewed(Map.of(), token));
    }
    rig.pass(9 * SECOND);
    assertThat(rig.run(renewal)).isEqualTo(new Renewed(Map.of(), 0));
  }

  @Test
  void a_founding_ends_the_leases_of_http_holders_who_cannot_notice_a_lost_grant() {
    var key = new LeaseKey(1, 1);
    var origin = new LeaseOrigin("", "app", "127.0.0.1", 0);
    rig.run(new RegistryCommand.OpenLease(key, 10 * SECOND, origin, rig.pid(A)));
    assertThat(rig.renew(key)).isTrue();

    rig.found(true);

    assertThat(rig.renew(key)).isFalse();
  }

  @Test
  void after_a_founding_grants_wait_until_each_holder_of_the_quorum_has_the_new_log() {
    rig.found(true);
    rig.pass(100 * SECOND);
    rig.run(B, new Vouch(List.of(A)));
    rig.run(A, new Vouch(List.of(B)));
    assertThat(rig.run(register(rig.pid(A)))).isInstanceOf(TooEarly.class);

    rig.run(B, new BeginTenure(0));
    rig.run(A, new Vouch(List.of(B)));
    assertThat(rig.run(register(rig.pid(A)))).isInstanceOf(Granted.class);
  }

  @Test
  void the_time_is_logged_only_while_a_lease_runs() {
    assertThat(rig.state.dueNanos()).isEqualTo(Long.MAX_VALUE);
    rig.open(2);
    assertThat(rig.state.dueNanos()).isEqualTo(2 * SECOND);
  }

  @Test
  @Tag("slow")
  void the_names_of_a_lease_are_limited_and_fill_several_chunks() {
    LeaseKey key = rig.open(10);
    for (int i = 0; i < RegistryState.LEASE_NAMES_MAX; i++) {
      rig.run(new Take(key, new ProcessName("n" + i), Map.of(), 0, false, Take.NO_WAIT, 0));
    }
    rig.restartTwin();

    assertThat(rig.run(take(key, 0, Take.NO_WAIT))).isInstanceOf(Full.class);
    assertThat(rig.snapshot())
        .hasSizeGreaterThan(1)
        .allMatch(it -> it.size() < ReplicatedLog.ITEM_BYTES_MAX);
  }

  @Test
  void a_batch_of_renewals_reports_every_end_but_few_reasons() {
    List<LeaseKey> keys = Stream.generate(() -> rig.open(10)).limit(20).toList();
    keys.forEach(it -> rig.run(new EndLease(it, EndCause.LOST, it.shown(), Optional.empty())));

    var reply = (Renewed) rig.run(new RegistryCommand.RenewLeases(keys));

    assertThat(reply.ended()).hasSize(RegistryState.REASONS_MAX + 1);
    assertThat(Iterables.concat(reply.ended().values())).hasSameSizeAs(keys);
  }

  @Test
  void only_recent_ends_and_releases_are_kept() {
    var clocks = new LeaseClocks();
    for (int i = 0; i <= LeaseClocks.RELEASES_MAX; i++) {
      clocks.release(new LeaseKey(i, i), NAME);
      clocks.end(LeaseClocks.forgottenEnd(new LeaseKey(i, i)));
    }

    assertThat(Iterators.size(clocks.items()))
        .isEqualTo(LeaseClocks.ENDS_MAX + LeaseClocks.RELEASES_MAX);
  }
}
