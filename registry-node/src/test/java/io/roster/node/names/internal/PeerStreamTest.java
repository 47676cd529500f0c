package io.roster.node.names.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.claim.SampleClaims;
import io.roster.node.names.internal.NamesMessage.Delta;
import io.roster.node.names.internal.NamesMessage.Snapshot;
import io.roster.node.names.internal.NamesMessage.Want;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerStreamTest {

  private static final NodeId SELF = SampleClaims.node("a");
  private static final NodeId PEER = SampleClaims.node("b");
  private static final int NAMES = 20_000;

  private final TableState state = new TableState(SELF, Resolver.KEEP_OLDER, ProtocolLimits.USUAL);
  private final PeerStream stream = new PeerStream(PEER, state, (_, _) -> {});
  private final TableState remote = new TableState(PEER, Resolver.KEEP_OLDER, ProtocolLimits.USUAL);

  @Test
  void a_new_epoch_replaces_the_claim_in_one_step() {
    var before = claim(PEER, 1);
    var after = before.withEpoch(2);
    remote.hold(before);
    remote.hold(after);

    stream.delta((Delta) remote.own.takeUnsent().getFirst());

    assertThat(state.outbox.take())
        .containsExactly(
            new NamesEffect.Publish(before.name(), Optional.empty(), Optional.of(before)),
            new NamesEffect.Publish(before.name(), Optional.of(before), Optional.of(after)));
    stream.compare(remote.own.digest(false));
    assertThat(sent()).isEmpty();
  }

  @Test
  void a_receiver_gets_the_whole_snapshot_by_repeating_its_request() {
    IntStream.rangeClosed(1, NAMES).forEach(i -> state.hold(claim(SELF, i)));

    for (int window = 0; window < 5; window++) {
      stream.sendSince(0);
    }

    assertThat(sent()).isEqualTo(ImmutableList.copyOf(state.own.snapshot()));
  }

  @Test
  void a_sender_that_has_sent_all_parts_is_not_asked_to_repeat_them() {
    IntStream.rangeClosed(1, NAMES).forEach(i -> remote.hold(claim(PEER, i)));

    remote.own.snapshot().forEachRemaining(part -> stream.snapshot((Snapshot) part));
    stream.compare(remote.own.digest(false));

    assertThat(sent()).containsOnly(new Want(NAMES));
    assertThat(state.index.table.count("")).isEqualTo(NAMES);
  }

  @Test
  void a_change_during_a_snapshot_is_not_undone_by_a_later_part() {
    IntStream.rangeClosed(1, NAMES).forEach(i -> remote.hold(claim(PEER, i)));
    var _ = remote.own.takeUnsent();
    var parts = remote.own.snapshot();
    stream.snapshot((Snapshot) parts.next());
    var unsent = remote.index.table.claims("").skip(NAMES - 2).toList();

    remote.drop(unsent.getFirst());
    remote.hold(unsent.getLast().withEpoch(2));
    stream.delta((Delta) remote.own.takeUnsent().getFirst());
    parts.forEachRemaining(part -> stream.snapshot((Snapshot) part));

    assertThat(state.index.winner(unsent.getFirst().name())).isEmpty();
    assertThat(state.index.winner(unsent.getLast().name())).contains(unsent.getLast().withEpoch(2));
    assertThat(state.index.table.count("")).isEqualTo(NAMES - 1);
  }

  @Test
  void a_snapshot_removes_the_claims_that_it_lacks() {
    remote.hold(claim(PEER, 1));
    remote.hold(claim(PEER, 2));
    stream.delta((Delta) remote.own.takeUnsent().getFirst());
    remote.drop(claim(PEER, 1));

    stream.snapshot((Snapshot) remote.own.snapshot().next());
    stream.compare(remote.own.digest(false));

    assertThat(state.index.table.claims("")).containsExactly(claim(PEER, 2));
    assertThat(sent()).isEmpty();
  }

  @Test
  void a_peer_is_not_complete_while_its_missed_changes_are_held_back() {
    remote.hold(claim(PEER, 1));
    stream.compare(remote.own.digest(false));
    IntStream.rangeClosed(2, OwnStream.BATCH_MAX + 1).forEach(i -> remote.hold(claim(PEER, i)));
    stream.compare(remote.own.digest(false));
    var missed = remote.own.since(0);

    stream.delta((Delta) missed.getFirst());
    assertThat(state.index.table.count("")).isZero();
    assertThat(state.index.table.isComplete(PEER)).isFalse();

    stream.delta((Delta) missed.getLast());
    assertThat(state.index.table.isComplete(PEER)).isTrue();
  }

  private List<NamesMessage> sent() {
    state.outbox.flush(List.of(), List.of());
    return state.outbox.take().stream()
        .filter(NamesEffect.Send.class::isInstance)
        .map(send -> ((NamesEffect.Send) send).message())
        .toList();
  }

  private static Claim claim(NodeId node, int number) {
    return Claim.first(
        new ProcessName("n" + number),
        1,
        new Pid(node, number),
        new RegistrationId(node, number),
        Map.of());
  }
}
