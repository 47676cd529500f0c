package io.roster.node.names.internal.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.claim.SampleClaims;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesMessage;
import io.roster.node.names.internal.OwnStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lookups and listeners do not go back to an owner that has ended. */
class FormerOwnersTest {
  private static final NodeId SELF = SampleClaims.node("a");
  private static final NodeId B = SampleClaims.node("b");
  private static final NodeId C = SampleClaims.node("c");
  private static final long SECOND = 1_000_000_000L;
  private static final ProcessName NAME = new ProcessName("orders");

  private final NameTable table = new NameTable(SELF, Resolver.KEEP_OLDER, 0);
  private final List<Optional<Pid>> shown = new ArrayList<>();
  private final Claim earlier = claim(B, 1);
  private final Claim later = claim(C, 2);

  @BeforeEach
  void join() {
    for (NodeId peer : List.of(B, C)) {
      handle(new NamesInput.LinkUp(peer));
      handle(new NamesInput.MemberUp(peer));
    }
  }

  @Test
  void a_node_that_catches_up_shows_only_the_last_owner_of_the_log() {
    Claim last = claim(B, 3);
    receive(B, new NamesMessage.Digest(3, OwnStream.hash(last), false));

    receive(B, new NamesMessage.Delta(0, List.of(hold(earlier))));
    receive(B, new NamesMessage.Delta(1, List.of(drop(earlier), hold(last))));

    assertThat(shown).containsExactly(Optional.of(last.owner()));
  }

  @Test
  void a_late_claim_does_not_displace_its_successor() {
    receive(C, new NamesMessage.Delta(0, List.of(hold(later))));

    receive(B, new NamesMessage.Delta(0, List.of(hold(earlier))));
    receive(B, new NamesMessage.Delta(1, List.of(drop(earlier))));

    assertThat(shown).containsExactly(Optional.of(later.owner()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_claim_from_before_the_last_owner_is_shown_only_if_its_node_confirms_it(boolean isValid) {
    receive(C, new NamesMessage.Delta(0, List.of(hold(later), drop(later))));
    shown.clear();
    receive(B, new NamesMessage.Delta(0, List.of(hold(earlier))));
    var asked = List.of(new NamesMessage.Registered(NAME, earlier.id()));
    assertThat(table.tick(0)).contains(doubt(earlier, later.epoch() + 1, false));
    assertThat(shown).isEmpty();

    receive(B, new NamesMessage.Verified(asked, List.of(isValid), true));

    assertThat(table.table().claim(NAME.value()))
        .isEqualTo(Optional.of(earlier).filter(_ -> isValid));
  }

  @ParameterizedTest
  @CsvSource({"false,false", "true,false", "false,true", "true,true"})
  void a_lock_returns_to_an_earlier_holder_only_if_its_node_confirms_it(
      boolean isValid, boolean laterNodeDies) {
    var lock = new ProcessName(Claim.LOCK_PREFIX + "l");
    Claim first = claim(lock, B, 1);
    Claim second = claim(lock, C, 2);
    receive(B, new NamesMessage.Delta(0, List.of(hold(first))));
    receive(C, new NamesMessage.Delta(0, List.of(hold(second))));
    if (laterNodeDies) {
      handle(new NamesInput.MemberDown(C));
    } else {
      receive(C, new NamesMessage.Delta(1, List.of(drop(second))));
    }
    List<NamesEffect> effects = table.tick(0);
    collect(effects);
    assertThat(shown)
        .containsExactly(Optional.of(first.owner()), Optional.of(second.owner()), Optional.empty());
    var asked = List.of(new NamesMessage.Registered(lock, first.id()));
    assertThat(effects).contains(doubt(first, second.epoch(), false));

    receive(B, new NamesMessage.Verified(asked, List.of(isValid), true));

    assertThat(table.table().claim(lock.value()))
        .isEqualTo(Optional.of(first).filter(_ -> isValid));
  }

  @Test
  void a_lost_question_about_a_doubted_claim_is_repeated() {
    receive(C, new NamesMessage.Delta(0, List.of(hold(later), drop(later))));
    receive(B, new NamesMessage.Delta(0, List.of(hold(earlier))));
    table.tick(0);

    assertThat(table.tick(SECOND)).contains(doubt(earlier, later.epoch() + 1, false));
  }

  @Test
  void a_late_reservation_does_not_bring_a_released_name_back() {
    receive(C, new NamesMessage.Delta(0, List.of(hold(later), drop(later))));

    handle(new NamesInput.Reserve(later));

    assertThat(shown).containsExactly(Optional.of(later.owner()), Optional.empty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_replaced_claim_does_not_return_when_its_successor_ends_much_later(boolean itsNodeDies) {
    Claim successor = successorOf(earlier, C);
    receive(B, new NamesMessage.Delta(0, List.of(hold(earlier))));
    receive(C, new NamesMessage.Delta(0, List.of(hold(successor))));
    collect(table.tick(10 * SECOND));

    if (itsNodeDies) {
      handle(new NamesInput.MemberDown(C));
    } else {
      receive(C, new NamesMessage.Delta(1, List.of(drop(successor))));
    }

    assertThat(shown).containsExactly(owner(earlier), owner(successor), Optional.empty());
  }

  @Test
  void a_replaced_claim_does_not_return_when_its_release_is_late() {
    Claim successor = successorOf(earlier, C);
    receive(B, new NamesMessage.Delta(0, List.of(hold(earlier))));
    receive(C, new NamesMessage.Delta(0, List.of(hold(successor), drop(successor))));

    collect(table.tick(10 * SECOND));

    assertThat(shown).containsExactly(owner(earlier), owner(successor), Optional.empty());
  }

  @Test
  void a_replaced_local_claim_does_not_return_after_a_pause() {
    Claim own = register(1);
    Claim successor = successorOf(own, C);
    receive(C, new NamesMessage.Delta(0, List.of(hold(successor), drop(successor))));

    collect(table.tick(10 * SECOND));

    assertThat(shown).containsExactly(owner(own), owner(successor), Optional.empty());
    assertThat(table.claims(NAME)).isEmpty();
  }

  @Test
  void a_takeover_counts_although_it_has_ended_before_this_node_catches_up() {
    Claim own = register(1);
    Claim successor = successorOf(own, C);
    receive(C, new NamesMessage.Digest(2, 0, false));

    receive(C, new NamesMessage.Delta(0, List.of(hold(successor), drop(successor))));
    collect(table.tick(10 * SECOND));

    assertThat(shown).containsExactly(owner(own), Optional.empty());
    assertThat(table.claims(NAME)).isEmpty();
  }

  @Test
  void an_old_frame_does_not_make_a_node_show_the_owners_of_that_time() {
    receive(B, new NamesMessage.Delta(1, List.of(hold(claim(new ProcessName("other"), B, 5)))));

    receive(B, new NamesMessage.Delta(0, List.of(hold(earlier), drop(earlier))));

    assertThat(shown).isEmpty();
  }

  @Test
  void an_owner_stays_until_it_has_lost_and_its_token_passes_that_of_a_rival_that_ends() {
    Claim own = register(2);
    Claim older = earlier.withEpoch(own.epoch() + 10);

    receive(B, new NamesMessage.Delta(0, List.of(hold(older), drop(older))));

    assertThat(shown).containsOnly(owner(own));
    assertThat(table.table().claim(NAME.value()))
        .contains(own.withEpoch(Tokens.inSlot(older.epoch() + 1, own.epoch())));
  }

  /** The two sides of a split can grant a name in the same millisecond. */
  @ParameterizedTest
  @ValueSource(strings = {"orders", Claim.LOCK_PREFIX + "l"})
  void an_owner_stays_when_a_rival_with_the_same_token_comes_and_ends(String name) {
    Claim present = claim(new ProcessName(name), C, 1);
    Claim rival = claim(new ProcessName(name), B, 1);
    receive(C, new NamesMessage.Delta(0, List.of(hold(present))));

    receive(B, new NamesMessage.Delta(0, List.of(hold(rival), drop(rival))));

    assertThat(shown).containsExactly(owner(present));
  }

  @Test
  void the_winner_of_a_conflict_follows_the_loser_without_a_gap_and_with_a_higher_token() {
    Claim raised = earlier.withEpoch(later.epoch() + 1);
    receive(C, new NamesMessage.Delta(0, List.of(hold(later))));
    receive(B, new NamesMessage.Delta(0, List.of(hold(earlier))));
    assertThat(shown).containsExactly(owner(later));

    receive(C, new NamesMessage.Delta(1, List.of(new NamesMessage.Change.Lost(later, raised))));

    assertThat(shown).containsExactly(owner(later), owner(earlier));
    assertThat(table.table().claim(NAME.value())).contains(raised);
    assertThat(table.claims(NAME)).as("the copy of the winner's stream").containsExactly(earlier);
  }

  @Test
  void a_claim_from_before_the_owner_on_a_dead_node_needs_a_confirmation() {
    receive(C, new NamesMessage.Delta(0, List.of(hold(later))));
    handle(new NamesInput.MemberDown(C));

    receive(B, new NamesMessage.Delta(0, List.of(hold(earlier))));

    assertThat(shown).containsExactly(owner(later), Optional.empty());
  }

  /** The former owner's node has missed the takeover, and the name may have a new owner. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_node_that_returns_with_a_replaced_claim_is_told_so(boolean isTakenAgain) {
    Claim successor = successorOf(earlier, C);
    receive(B, new NamesMessage.Delta(0, List.of(hold(earlier))));
    receive(C, new NamesMessage.Delta(0, List.of(hold(successor), drop(successor))));
    handle(new NamesInput.MemberDown(B));
    if (isTakenAgain) {
      receive(C, new NamesMessage.Delta(2, List.of(hold(later))));
    }
    collect(table.tick(10 * SECOND));
    shown.clear();

    handle(new NamesInput.MemberUp(B));
    receive(B, new NamesMessage.Delta(0, List.of(hold(earlier))));
    var asked = List.of(new NamesMessage.Registered(NAME, earlier.id()));
    receive(B, new NamesMessage.Verified(asked, List.of(true), false));

    assertThat(table.tick(10 * SECOND))
        .contains(doubt(earlier, isTakenAgain ? later.epoch() : successor.epoch() + 1, true));
    assertThat(shown).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_node_denies_and_drops_a_claim_when_either_end_knows_its_successor(boolean knowsItself) {
    Claim own = register(1);
    if (knowsItself) {
      Claim successor = successorOf(own, C);
      receive(C, new NamesMessage.Delta(0, List.of(hold(successor), drop(successor))));
    }

    receive(B, doubt(own, own.epoch() + 1, !knowsItself).message());

    assertThat(table.tick(0)).contains(reply(own, false));
    assertThat(table.claims(NAME)).isEmpty();
  }

  @Test
  void a_doubted_owner_gets_a_higher_token_before_its_node_confirms_it() {
    Claim own = register(1);
    var _ = table.tick(0);
    Claim raised = own.withEpoch(own.epoch() + Tokens.SLOTS);

    receive(B, doubt(own, own.epoch() + 10, false).message());

    var change = new NamesMessage.Delta(1, List.of(hold(raised)));
    assertThat(table.tick(0))
        .containsSubsequence(new NamesEffect.Send(List.of(B, C), change), reply(own, true));
  }

  private static NamesEffect.Send doubt(Claim claim, long floor, boolean isReplaced) {
    var asked = new NamesMessage.Registered(claim.name(), claim.id());
    return new NamesEffect.Send(List.of(B), new NamesMessage.Doubt(asked, floor, isReplaced));
  }

  private static NamesEffect reply(Claim claim, boolean isValid) {
    var asked = List.of(new NamesMessage.Registered(claim.name(), claim.id()));
    return new NamesEffect.Send(
        List.of(B), new NamesMessage.Verified(asked, List.of(isValid), true));
  }

  private Claim register(long number) {
    var mode = new NamesInput.Mode.Unique();
    var request =
        new NamesInput.Register(1, NAME, new Pid(SELF, 1), Map.of(), mode, number << 16, SECOND);
    for (NamesEffect effect : table.handle(request, 0)) {
      if (effect instanceof NamesEffect.Submit(long ticket, var operation)) {
        handle(new NamesInput.Stored(ticket, operation.apply(Optional.empty()).answer()));
      }
    }
    return table.table().claim(NAME.value()).orElseThrow();
  }

  private static Claim successorOf(Claim claim, NodeId node) {
    return claim.transferredTo(new Pid(node, 9), new RegistrationId(node, 9), Map.of());
  }

  private static Optional<Pid> owner(Claim claim) {
    return Optional.of(claim.owner());
  }

  private static Claim claim(NodeId node, long number) {
    return claim(NAME, node, number);
  }

  private static Claim claim(ProcessName name, NodeId node, long number) {
    return Claim.first(
        name, number << 16, new Pid(node, number), new RegistrationId(node, number), Map.of());
  }

  private static NamesMessage.Change hold(Claim claim) {
    return new NamesMessage.Change.Hold(claim);
  }

  private static NamesMessage.Change drop(Claim claim) {
    return new NamesMessage.Change.Drop(claim.name(), claim.id());
  }

  private void receive(NodeId from, NamesMessage message) {
    handle(new NamesInput.Received(from, message));
  }

  private void handle(NamesInput input) {
    collect(table.handle(input, 0));
  }

  private void collect(List<NamesEffect> effects) {
    for (NamesEffect effect : effects) {
      if (effect instanceof NamesEffect.Publish(_, _, Optional<Claim> now)) {
        shown.add(now.map(Claim::owner));
      }
    }
  }
}
