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
    assertThat(table.tick(0))
        .contains(new NamesEffect.Send(List.of(B), new NamesMessage.Verify(asked)));
    assertThat(shown).isEmpty();

    receive(B, new NamesMessage.Verified(asked, List.of(isValid)));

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
    assertThat(effects).contains(new NamesEffect.Send(List.of(B), new NamesMessage.Verify(asked)));

    receive(B, new NamesMessage.Verified(asked, List.of(isValid)));

    assertThat(table.table().claim(lock.value()))
        .isEqualTo(Optional.of(first).filter(_ -> isValid));
  }

  @Test
  void a_lost_question_about_a_doubted_claim_is_repeated() {
    receive(C, new NamesMessage.Delta(0, List.of(hold(later), drop(later))));
    receive(B, new NamesMessage.Delta(0, List.of(hold(earlier))));
    table.tick(0);

    var asked = List.of(new NamesMessage.Registered(NAME, earlier.id()));
    assertThat(table.tick(1_000_000_000L))
        .contains(new NamesEffect.Send(List.of(B), new NamesMessage.Verify(asked)));
  }

  @Test
  void a_late_reservation_does_not_bring_a_released_name_back() {
    receive(C, new NamesMessage.Delta(0, List.of(hold(later), drop(later))));

    handle(new NamesInput.Reserve(later));

    assertThat(shown).containsExactly(Optional.of(later.owner()), Optional.empty());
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
