package io.roster.testkit.histories;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.testkit.histories.Fact.Call;
import io.roster.testkit.histories.Fact.Owner;
import io.roster.testkit.histories.Fact.View;
import io.roster.testkit.histories.NameChecker.Violation;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test continues a history that passes, until it breaks exactly one rule. */
class NameCheckerTest {
  private static final String NAME = "n";
  private static final NodeId A = new NodeId(new NodeName("a"), 1);
  private static final NodeId B = new NodeId(new NodeName("b"), 2);
  private static final NodeId A_AGAIN = new NodeId(A.name(), 3);
  private static final Owner FIRST = new Owner(new Pid(A, 1), 10);
  private static final Owner SECOND = new Owner(new Pid(B, 1), 11);

  private final NameJournal journal = new NameJournal();

  @BeforeEach
  void register() {
    grant(Call.REGISTER, FIRST, null);
    journal.add(new Fact.Told(NAME, FIRST));
    look(A, FIRST);
    hear(B, null, FIRST);
    settle(FIRST, FIRST);
  }

  @Test
  void a_name_that_was_out_of_reach_may_return_but_not_after_its_end() {
    cutOff();
    hear(B, null, FIRST);
    settle(FIRST, FIRST);
    cutOff();
    end(FIRST);
    settle(null, null);
    journal.add(new Fact.Fault("heal"));

    assertBreaks(Rule.DEAD_STAY_DEAD, () -> hear(B, null, FIRST));
  }

  @Test
  void without_a_fault_nothing_returns() {
    hear(B, FIRST, null);

    assertBreaks(Rule.DEAD_STAY_DEAD, () -> look(B, FIRST));
  }

  @Test
  void the_watch_of_a_client_goes_back_only_with_a_snapshot() {
    var client = new Fact.Client(0, 1);
    Optional<Pid> first = Optional.of(FIRST.pid());
    end(FIRST);
    journal.add(new Fact.Heard(client, NAME, first, Optional.empty()));
    journal.add(new Fact.Heard(new Fact.Client(0, 2), NAME, Optional.empty(), first));

    assertBreaks(
        Rule.DEAD_STAY_DEAD,
        () -> journal.add(new Fact.Heard(client, NAME, Optional.empty(), first)));
  }

  @Test
  void a_client_may_hear_late_of_a_return_that_a_node_has_heard_in_time() {
    var client = new Fact.Client(0, 1);
    Optional<Pid> first = Optional.of(FIRST.pid());
    cutOff();
    hear(B, null, FIRST);
    end(FIRST);

    journal.add(new Fact.Heard(client, NAME, first, Optional.empty()));
    journal.add(new Fact.Heard(client, NAME, Optional.empty(), first));

    assertThat(NameChecker.check(journal.facts())).isEmpty();
  }

  @Test
  void only_a_lookup_that_began_before_an_exit_signal_may_return_its_pid() {
    end(FIRST);
    int began = journal.add(new Fact.ExitSeen(B, FIRST.pid()));
    journal.add(new Fact.Looked(new Fact.Node(B), began, "await", NAME, Optional.of(FIRST)));

    assertBreaks(Rule.NOTHING_AFTER_AN_EXIT, () -> look(B, FIRST));
  }

  @Test
  void a_dead_owner_transfers_nothing() {
    end(FIRST);
    journal.add(new Fact.ExitSeen(B, FIRST.pid()));

    assertBreaks(Rule.NOTHING_AFTER_AN_EXIT, () -> grant(Call.TRANSFER, SECOND, FIRST.pid()));
  }

  @Test
  void a_node_shows_nothing_of_its_earlier_run() {
    journal.add(new Fact.Stopped(A));

    assertBreaks(Rule.NO_EARLIER_RUN, () -> hear(A_AGAIN, null, FIRST));
  }

  @Test
  void a_node_shows_a_peers_earlier_run_only_until_it_knows_the_next() {
    journal.add(new Fact.Stopped(A));
    look(B, FIRST);
    journal.add(new Fact.Met(B, A_AGAIN));

    assertBreaks(Rule.NO_EARLIER_RUN, () -> look(B, FIRST));
  }

  @Test
  void an_ended_owner_is_gone_when_the_cluster_has_settled() {
    end(FIRST);
    look(B, FIRST);

    assertBreaks(Rule.NOTHING_STALE, () -> settle(null, FIRST));
  }

  @Test
  void an_owner_that_ended_long_ago_does_not_appear() {
    end(FIRST);
    hear(B, FIRST, null);
    settle(null, null);

    assertBreaks(Rule.NOTHING_STALE, () -> look(A, FIRST));
  }

  @Test
  void an_owner_has_asked_for_its_name() {
    assertBreaks(Rule.NOTHING_INVENTED, () -> look(B, SECOND));
  }

  @Test
  void a_release_is_not_lost() {
    journal.add(new Fact.Asked(A, Call.UNREGISTER, NAME, FIRST.pid(), null));

    assertBreaks(Rule.CALLS_IN_ORDER, () -> settle(FIRST, FIRST));
  }

  @Test
  void a_release_does_not_undo_a_later_registration() {
    journal.add(new Fact.Asked(A, Call.UNREGISTER, NAME, FIRST.pid(), null));
    grant(Call.REGISTER, FIRST, null);
    hear(B, FIRST, null);

    assertBreaks(Rule.CALLS_IN_ORDER, () -> settle(null, null));
  }

  @Test
  void a_name_is_not_granted_twice() {
    grant(Call.REGISTER, SECOND, null);

    assertBreaks(Rule.ONE_OWNER, () -> settle(FIRST, FIRST));
  }

  @Test
  void a_grant_is_visible_on_the_node_of_its_caller() {
    assertBreaks(Rule.ONE_OWNER, () -> look(A, null));
  }

  @Test
  void no_event_is_left_out() {
    grant(Call.TRANSFER, SECOND, FIRST.pid());

    assertBreaks(Rule.EVENTS_FOLLOW_LOOKUPS, () -> hear(B, null, SECOND));
  }

  @Test
  void the_last_event_arrives() {
    end(FIRST);

    assertBreaks(Rule.EVENTS_FOLLOW_LOOKUPS, () -> settle(null, null));
  }

  @Test
  void a_successor_has_a_higher_token() {
    grant(Call.TAKE_OVER, SECOND, null);

    assertBreaks(Rule.TOKENS_GROW, () -> look(A, new Owner(SECOND.pid(), FIRST.token())));
  }

  @Test
  void an_owner_is_told_of_a_new_token() {
    var raised = new Owner(FIRST.pid(), 12);
    journal.add(new Fact.Told(NAME, raised));
    settle(raised, raised);
    var again = new Owner(FIRST.pid(), 13);

    assertBreaks(Rule.OWNER_KNOWS_ITS_TOKEN, () -> settle(again, again));
  }

  @Test
  void a_failure_has_the_seed_the_rule_the_command_and_the_history() {
    look(B, SECOND);
    var findings = new Findings();
    findings.judge(42, journal, "this command");

    assertThatThrownBy(findings::assertNone)
        .hasMessageContainingAll("seed 42", "NOTHING_INVENTED", "this command", "0 Asked[");
  }

  private void assertBreaks(Rule rule, Runnable corruption) {
    assertThat(NameChecker.check(journal.facts())).isEmpty();
    corruption.run();
    assertThat(NameChecker.check(journal.facts())).map(Violation::rule).containsOnly(rule);
  }

  private void grant(Call call, Owner owner, @Nullable Pid from) {
    int asked = journal.add(new Fact.Asked(owner.pid().node(), call, NAME, owner.pid(), from));
    var result = new Registration.Registered(new ProcessName(NAME), owner.pid());
    journal.add(new Fact.Answered(asked, result));
  }

  private void cutOff() {
    journal.add(new Fact.Fault("split"));
    hear(B, FIRST, null);
  }

  private void end(Owner owner) {
    journal.add(new Fact.Ended(owner.pid()));
  }

  private void look(NodeId node, @Nullable Owner owner) {
    var place = new Fact.Node(node);
    journal.add(new Fact.Looked(place, journal.size(), "claim", NAME, Optional.ofNullable(owner)));
  }

  private void hear(NodeId node, @Nullable Owner before, @Nullable Owner now) {
    journal.add(new Fact.Heard(new Fact.Node(node), NAME, pidOf(before), pidOf(now)));
  }

  private static Optional<Pid> pidOf(@Nullable Owner owner) {
    return Optional.ofNullable(owner).map(Owner::pid);
  }

  private void settle(@Nullable Owner onA, @Nullable Owner onB) {
    journal.add(new Fact.Settled(Map.of(A, view(onA), B, view(onB)), Set.of(), true));
  }

  private static View view(@Nullable Owner owner) {
    return new View(0, true, owner == null ? Map.of() : Map.of(NAME, owner));
  }
}
