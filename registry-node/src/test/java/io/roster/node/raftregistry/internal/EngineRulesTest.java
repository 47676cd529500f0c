package io.roster.node.raftregistry.internal;

import static io.roster.node.raftregistry.internal.EngineRig.OTHER;
import static io.roster.node.raftregistry.internal.EngineRig.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessSystem;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryCommand.BeginTenure;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Drain;
import io.roster.node.raftregistry.internal.format.RegistryCommand.EndTenure;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Exit;
import io.roster.node.raftregistry.internal.format.RegistryCommand.IfTaken;
import io.roster.node.raftregistry.internal.format.RegistryCommand.OpenLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Register;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Vouch;
import io.roster.node.raftregistry.internal.format.RegistryDecision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The orders of events that a cluster rarely produces. */
class EngineRulesTest {

  private static final ProcessName NAME = new ProcessName("n");
  private static final Pid LOCAL = new Pid(SELF, 1);
  private static final Pid REMOTE = new Pid(OTHER, 1);
  private static final Duration SECOND = Duration.ofSeconds(1);

  @AutoClose private final ProcessSystem system = ProcessSystem.builder(SELF).build();
  private final EngineRig rig = new EngineRig(system);

  private void register() {
    rig.names.register(
        new NamesInput.Register(
            1,
            NAME,
            LOCAL,
            Map.of("k", "\ud800"),
            new NamesInput.Mode.Unique(),
            0,
            rig.queue.usualDeadline()));
  }

  private void own() {
    register();
    rig.commit();
    assertThat(rig.table.owner("n")).isEqualTo(LOCAL);
  }

  private List<Registration> replies() {
    return Lists.transform(rig.effects(NamesEffect.Reply.class), NamesEffect.Reply::registration);
  }

  @Test
  void only_a_round_that_follows_the_start_of_a_tenure_can_end_it() {
    rig.pass(SECOND);
    rig.apply(OTHER, new BeginTenure(0));
    rig.pass(SECOND);
    rig.renew(SECOND.toNanos());
    rig.renew(SECOND.toNanos() + 1, OTHER);
    assertThat(rig.proposed).isEmpty();

    rig.renew(SECOND.toNanos() + 2);
    rig.commit();
    assertThat(rig.parts.data().tenure(OTHER)).isEmpty();
  }

  @Test
  void an_owner_that_has_waited_for_its_name_begins_after_the_wait() {
    rig.apply(OTHER, new Register(NAME, REMOTE, Map.of(), IfTaken.FAIL, Optional.empty(), 0));
    register();
    rig.commit();
    long whileWaiting = rig.parts.clock().next();

    rig.apply(OTHER, new Exit(REMOTE));
    rig.commit();

    Claim claim = rig.table.claim("n").orElseThrow();
    assertThat(claim.owner()).isEqualTo(LOCAL);
    assertThat(claim.since()).isGreaterThan(whileWaiting);
  }

  private static ProcessName session(int number) {
    return new ProcessName("session" + number);
  }

  /** Each has one name, and the last holds a lock. */
  private void exitOwners(int count) {
    for (int i = 1; i <= count; i++) {
      ProcessName name = i == count ? new ProcessName(Claim.LOCK_PREFIX + "l") : session(i);
      rig.apply(
          SELF,
          new RegistryCommand.Register(
              name, new Pid(SELF, i), Map.of(), RegistryCommand.IfTaken.FAIL, Optional.empty(), 0));
    }
    for (int i = 1; i <= count; i++) {
      rig.names.exited(new Pid(SELF, i));
    }
  }

  @Test
  void a_mass_exit_leaves_room_for_a_registration_and_then_ends() {
    exitOwners(4 * TenureQueue.SENT_MAX);

    rig.names.register(
        new NamesInput.Register(
            1,
            NAME,
            new Pid(SELF, 100_000),
            Map.of(),
            new NamesInput.Mode.Unique(),
            0,
            rig.queue.usualDeadline()));

    assertThat(rig.proposed).hasSize(RaftNames.EXITS_SENT_MAX + 1);
    assertThat(List.copyOf(rig.proposed).getLast().command())
        .isInstanceOf(RegistryCommand.Register.class);
    rig.commit();
    assertThat(rig.table.rows()).hasSize(1);
  }

  @Test
  void a_wanted_name_and_a_lock_are_released_before_the_rest_of_a_mass_exit() {
    exitOwners(3_000);
    var id =
        Objects.requireNonNull(rig.parts.data().row(session(2_000))).winner().orElseThrow().id();

    rig.names.contests.asked(
        OTHER, new NamesMessage.Confirm(1, new NamesMessage.Registered(session(2_000), id)));
    for (int i = 0; i < 2; i++) {
      EngineRig.Proposed next = rig.proposed.remove();
      next.then().accept(new LogOutcome.Applied(rig.apply(SELF, next.command())));
    }

    assertThat(rig.proposed)
        .map(EngineRig.Proposed::command)
        .endsWith(
            new RegistryCommand.Exit(new Pid(SELF, 2_000)),
            new RegistryCommand.Exit(new Pid(SELF, 3_000)));
  }

  @Test
  void the_loss_of_the_quorum_ends_a_mass_exit() {
    exitOwners(20_000);
    rig.proposed.clear();

    rig.tenures.lost();
    rig.renew(0, OTHER);

    assertThat(rig.proposed).singleElement().matches(it -> it.command() instanceof BeginTenure);
    rig.commit();
    assertThat(rig.table.hasHidden()).isFalse();
  }

  @Test
  void a_grant_is_not_reported_after_the_quorum_has_run_out() {
    register();
    rig.pass(TenureTiming.HOLD);
    rig.commit();
    rig.tenures.lost();

    assertThat(replies()).singleElement().isInstanceOf(Registration.Unknown.class);
  }

  @Test
  void a_node_whose_owners_are_ending_releases_nothing_until_its_next_tenure() {
    own();
    rig.tenures.lost();
    rig.names.exited(LOCAL);
    assertThat(rig.proposed).isEmpty();
    assertThat(rig.table.owner("n")).isNull();

    rig.renew(0, OTHER);
    rig.commit();
    assertThat(rig.table.row("n")).isNull();
    assertThat(rig.table.hasHidden()).isFalse();
    assertThat(rig.effects(NamesEffect.Publish.class)).hasSize(2);
  }

  @Test
  void owners_end_if_the_log_reports_the_end_of_their_tenure_first() {
    own();
    rig.apply(OTHER, new EndTenure(SELF, rig.tenures.own().orElseThrow().number()));

    assertThat(rig.effects).contains(new NamesEffect.EndOwners(Set.of(LOCAL)));
  }

  @Test
  void a_new_log_refuses_no_command_and_only_a_later_round_vouches_for_the_holders() {
    rig.tenures.logChanged();
    own();
    rig.renew(0, OTHER);
    assertThat(rig.proposed).isEmpty();

    rig.renew(1, OTHER);
    assertThat(rig.proposed.element().command()).isEqualTo(new Vouch(List.of(OTHER)));
    rig.commit();
    rig.renew(2, OTHER);
    assertThat(rig.proposed).isEmpty();
  }

  @Test
  void a_rival_is_refused_only_on_the_word_of_the_owners_node() {
    rig.apply(OTHER, new Register(NAME, REMOTE, Map.of(), IfTaken.FAIL, Optional.empty(), 0));
    register();
    rig.commit();
    var question = (NamesMessage.Confirm) rig.effects(NamesEffect.Send.class).getFirst().message();
    register();
    rig.commit();

    rig.names.contests.confirmed(new NamesMessage.Confirmed(question.question(), question.claim()));
    rig.apply(OTHER, new Exit(REMOTE));
    rig.commit();

    assertThat(replies())
        .containsExactly(
            new Registration.AlreadyRegistered(NAME, REMOTE),
            new Registration.Registered(NAME, LOCAL));
  }

  @Test
  void an_exit_is_repeated_and_frees_a_name_whose_registration_timed_out() {
    register();
    RegistryCommand late = rig.proposed.element().command();
    rig.timeOut();
    rig.names.exited(LOCAL);
    rig.timeOut();
    rig.apply(SELF, late);
    rig.pass(SECOND);
    rig.commit();

    assertThat(rig.table.row("n")).isNull();
  }

  @Test
  void a_registration_that_timed_out_is_undone_and_its_node_never_shows_it() {
    register();
    RegistryCommand late = rig.proposed.element().command();
    rig.timeOut();
    rig.timeOut();
    rig.apply(SELF, late);
    rig.pass(SECOND);
    rig.commit();
    assertThat(rig.effects(NamesEffect.Publish.class)).isEmpty();

    rig.apply(OTHER, new Register(NAME, REMOTE, Map.of(), IfTaken.FAIL, Optional.empty(), 0));
    assertThat(rig.table.owner("n")).isEqualTo(REMOTE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void undoing_a_registration_spares_its_repeat(boolean overlaps) {
    register();
    if (overlaps) {
      register();
      rig.timeOut();
    } else {
      rig.timeOut();
      register();
    }
    rig.commit();
    rig.pass(SECOND);
    rig.commit();

    assertThat(replies().getLast()).isEqualTo(new Registration.Registered(NAME, LOCAL));
    assertThat(rig.table.owner("n")).isEqualTo(LOCAL);
  }

  @Test
  void the_repeat_of_a_release_does_not_undo_a_later_registration() {
    own();
    rig.names.unregister(2, NAME, LOCAL);
    rig.timeOut();
    own();
    rig.pass(SECOND);
    rig.commit();

    assertThat(rig.table.owner("n")).isEqualTo(LOCAL);
  }

  @Test
  void commands_wait_in_a_limited_queue_until_their_deadline_and_renewals_pass_them() {
    var refusals = new ArrayList<RegistryDecision>();
    for (int i = 0; i <= TenureQueue.SENT_MAX + TenureQueue.QUEUED_MAX; i++) {
      rig.queue.submit(new Drain(), 1, false, refusals::add);
    }
    assertThat(refusals).hasSize(1);
    var renewals = new RenewalBatches(rig.parts);
    for (int i = 0; i <= RenewalBatches.BATCH_MAX; i++) {
      renewals.add(new LeaseKey(i, i), _ -> {});
    }
    rig.pass(TenureQueue.RETRY);

    assertThat(refusals.size()).isEqualTo(1 + TenureQueue.QUEUED_MAX);
    assertThat(rig.proposed).hasSize(TenureQueue.SENT_MAX + 2);
  }

  @Test
  void a_deferred_command_goes_ahead_of_the_next_one_or_after_its_time() {
    rig.queue.submit(new Drain(), SECOND.toNanos(), true, _ -> {});
    assertThat(rig.proposed).isEmpty();
    rig.queue.submit(new Exit(LOCAL), SECOND.toNanos(), false, _ -> {});
    rig.queue.submit(new Exit(REMOTE), SECOND.toNanos(), true, _ -> {});
    assertThat(rig.proposed)
        .extracting(EngineRig.Proposed::command)
        .containsExactly(new Drain(), new Exit(LOCAL));

    rig.pass(TenureQueue.DEFERRAL);
    assertThat(rig.proposed).hasSize(3);
  }

  @Test
  void large_commands_leave_room_for_renewals_in_each_batch() {
    var metadata = Map.of("k", "v".repeat(1_000));
    var large = new Register(NAME, LOCAL, metadata, IfTaken.FAIL, Optional.empty(), 0);
    var decisions = new ArrayList<RegistryDecision>();
    for (int i = 0; i < 300; i++) {
      rig.queue.submit(large, 1, false, decisions::add);
    }

    assertThat(rig.proposed.size()).isLessThan(TenureQueue.SENT_BYTES / 1_000);
    rig.commit();
    assertThat(decisions).hasSize(300);
  }

  @Test
  void a_busy_node_logs_routine_renewals_once_in_each_hold() {
    var renewals = new RenewalBatches(rig.parts);
    var replies = new ArrayList<RegistryReply>();
    for (int i = 0; i < 1_000; i++) {
      var key = new LeaseKey(i, i);
      rig.apply(
          OTHER, new OpenLease(key, 15 * SECOND.toNanos(), LeaseOrigin.UNKNOWN, new Pid(OTHER, i)));
      renewals.add(key, replies::add);
      rig.pass(Duration.ofMillis(1));
    }
    rig.pass(RegistryRequest.Renew.HOLD);

    assertThat(rig.proposed).hasSizeBetween(40, 52);
    rig.commit();
    assertThat(replies).hasSize(1_000).containsOnly(new RegistryReply.Done());
  }
}
