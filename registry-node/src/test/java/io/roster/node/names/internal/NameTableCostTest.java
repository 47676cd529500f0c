package io.roster.node.names.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.claim.SampleClaims;
import io.roster.node.names.internal.table.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The tests with a timeout take about a second at linear cost and minutes at quadratic cost. */
class NameTableCostTest {
  private static final NodeId SELF = SampleClaims.node("a");
  private static final NodeId PEER = SampleClaims.node("b");
  private static final int MANY = 100_000;
  private static final long SECOND = 1_000_000_000L;

  private NameTable table = new NameTable(SELF, Resolver.KEEP_OLDER, 0);

  private List<NamesEffect> register(int i) {
    return table.handle(
        new NamesInput.Register(
            i,
            new ProcessName("n" + i),
            new Pid(SELF, i),
            Map.of(),
            new NamesInput.Mode.Unique(),
            1,
            Long.MAX_VALUE),
        0);
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void an_exit_does_not_scan_all_pending_registrations() {
    for (int i = 1; i <= MANY; i++) {
      register(i);
    }
    for (int i = 1; i <= MANY; i++) {
      table.handle(new NamesInput.Exited(new Pid(SELF, i)), 0);
    }

    assertThat(table.isIdle()).isTrue();
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void a_node_failure_does_not_sort_the_members_for_each_name() {
    var claims = new ArrayList<Claim>();
    for (int i = 1; i <= MANY / 2; i++) {
      table.handle(new NamesInput.MemberUp(SampleClaims.node("m" + i)), 0);
      claims.add(peerClaim(i));
    }
    table.handle(new NamesInput.MemberUp(PEER), 0);
    table.handle(new NamesInput.Received(PEER, new NamesMessage.Snapshot(1, 0, 1, claims)), 0);

    var effects = new ArrayList<>(table.handle(new NamesInput.MemberDown(PEER), 0));
    assertThat(effects).as("the first step").hasSizeLessThan(claims.size() / 2);
    assertThat(table.table().count("")).as("names that lookups find").isZero();
    while (table.wakeNanos() == 0) {
      effects.addAll(table.tick(0));
    }

    assertThat(effects).filteredOn(NamesEffect.Publish.class::isInstance).hasSameSizeAs(claims);
  }

  @Test
  void only_pending_registrations_count_towards_their_limit() {
    List<NamesEffect> first = register(1);
    for (int i = 2; i <= 200_000; i++) {
      register(i);
    }

    assertThat(register(200_001)).noneMatch(NamesEffect.Submit.class::isInstance);
    grant(first);
    assertThat(register(200_002)).anyMatch(NamesEffect.Submit.class::isInstance);
  }

  @Test
  void the_store_also_waits_on_the_node_that_sends_a_large_snapshot() {
    for (int i = 1; i <= 5_000; i++) {
      grant(register(i));
    }
    table.handle(new NamesInput.MemberUp(PEER), 0);

    table.handle(new NamesInput.Received(PEER, new NamesMessage.Want(-1)), 0);

    assertThat(table.busyUntilNanos()).isPresent();
  }

  @Test
  void a_burst_of_changes_shares_one_frame_that_precedes_the_replies() {
    for (int i = 1; i <= 100; i++) {
      grant(register(i));
    }

    assertThat(table.wakeNanos()).isZero();
    assertThat(table.tick(0)).hasSize(101).first().isInstanceOf(NamesEffect.Send.class);
  }

  @Test
  void a_steady_flow_of_changes_is_sent_in_batches_unless_a_message_refers_to_them() {
    int frames = 0;
    for (int i = 1; i <= 1_000; i++) {
      grant(register(i));
      var effects = table.tick(0);
      assertThat(effects.getLast()).isInstanceOf(NamesEffect.Reply.class);
      frames += effects.size() - 1;
    }

    assertThat(frames).isBetween(1, 101);
    assertThat(table.wakeNanos()).isBetween(1L, 2_000_000L);
    assertThat(table.handle(new NamesInput.Flush(), 0))
        .isNotEmpty()
        .hasOnlyElementsOfType(NamesEffect.Send.class);
  }

  @Test
  void a_name_of_a_failed_node_can_be_registered_before_its_claim_is_removed() {
    var claims = peerClaims();
    table.handle(new NamesInput.MemberDown(PEER), 0);
    int last = (int) claims.getLast().owner().serial();

    grant(register(last));
    while (table.wakeNanos() == 0) {
      table.tick(0);
    }

    assertThat(table.table().claims("").map(Claim::owner)).containsExactly(new Pid(SELF, last));
  }

  @Test
  void a_node_that_returns_while_its_claims_are_removed_has_only_its_new_ones() {
    var kept = peerClaims().getLast();
    table.handle(new NamesInput.MemberDown(PEER), 0);

    table.handle(new NamesInput.MemberUp(PEER), 0);
    table.handle(
        new NamesInput.Received(PEER, new NamesMessage.Snapshot(2, 0, 1, List.of(kept))), 0);

    assertThat(table.table().claims("")).containsExactly(kept);
  }

  @Test
  void the_store_waits_for_a_large_snapshot_and_then_gets_few_operations_at_a_time() {
    for (int i = MANY; i < MANY + 5_000; i++) {
      grant(register(i));
    }
    peerClaims();
    table.handle(new NamesInput.StoreRepaired(_ -> true), 0);
    long until = table.busyUntilNanos().orElseThrow();

    assertThat(submitsAt(until - 1)).isZero();
    assertThat(submitsAt(until)).isBetween(1L, 1_000L);
  }

  @Test
  void a_trickle_of_conflicts_does_not_keep_the_table_busy() {
    var rival = peerClaims().getFirst();
    var contest = new NamesMessage.Contest(List.of(new NamesMessage.Dispute(rival, rival.id())));

    for (long nanos = 0; nanos <= 2 * SECOND; nanos += SECOND / 2) {
      table.handle(new NamesInput.Received(PEER, contest), nanos);
    }

    assertThat(table.busyUntilNanos()).isEmpty();
  }

  @Test
  void the_epoch_of_a_conflict_reaches_the_store_before_the_release() {
    grant(register(MANY));
    var mine = table.claims(peerClaim(MANY).name()).getFirst();
    var theirs =
        Claim.first(mine.name(), 2, new Pid(PEER, 1), new RegistrationId(PEER, 0), Map.of());
    peerClaims();
    long nanos = completeArrival();
    var dispute = new NamesMessage.Dispute(theirs.withEpoch(mine.epoch() + 5), mine.id());
    table.handle(new NamesInput.Received(PEER, new NamesMessage.Contest(List.of(dispute))), nanos);

    Optional<StoredName> stored = Optional.of(new StoredName.Held(mine));
    for (var effect : table.handle(new NamesInput.Exited(mine.owner()), nanos)) {
      if (effect instanceof NamesEffect.Submit(_, var operation)) {
        stored = operation.apply(stored).next();
      }
    }

    assertThat(stored)
        .contains(new StoredName.Freed(mine.name(), mine.epoch() + Tokens.SLOTS + 1, mine.id()));
  }

  @Test
  void conflicts_that_wait_for_their_turn_are_still_decided_by_the_resolver() {
    table = new NameTable(SELF, Resolver.KEEP_NEWER, 0);
    var rivals = new ArrayList<Claim>();
    for (int i = 1; i <= 13 * 4_000; i++) {
      grant(register(i));
      var rival = peerClaim(i);
      rivals.add(Claim.first(rival.name(), 0, rival.owner(), rival.id(), Map.of()));
    }
    table.handle(new NamesInput.MemberUp(PEER), 0);
    table.handle(new NamesInput.Received(PEER, new NamesMessage.Snapshot(1, 0, 1, rivals)), 0);

    long nanos = completeArrival();
    for (var batch : Lists.partition(rivals, 4_000)) {
      nanos += SECOND;
      var disputes =
          batch.stream()
              .map(it -> new NamesMessage.Dispute(it, new RegistrationId(SELF, it.id().number())))
              .toList();
      var contest = new NamesMessage.Contest(disputes);
      assertThat(table.handle(new NamesInput.Received(PEER, contest), nanos))
          .filteredOn(NamesEffect.Resolved.class::isInstance)
          .hasSameSizeAs(batch);
    }
  }

  /** Ends the wait for the peer's claims, and returns the time. The table is still busy then. */
  private long completeArrival() {
    long nanos = SECOND / 2;
    table.handle(new NamesInput.LinkUp(PEER), nanos);
    table.handle(new NamesInput.Received(PEER, new NamesMessage.Digest(0, 0, false)), nanos);
    assertThat(table.busyUntilNanos()).isPresent();
    return nanos;
  }

  private long submitsAt(long nanos) {
    return IntStream.range(0, 100)
        .mapToObj(_ -> table.tick(nanos))
        .flatMap(List::stream)
        .filter(NamesEffect.Submit.class::isInstance)
        .count();
  }

  private void grant(List<NamesEffect> effects) {
    var submit = (NamesEffect.Submit) effects.getFirst();
    table.handle(
        new NamesInput.Stored(submit.ticket(), submit.operation().apply(Optional.empty()).answer()),
        0);
  }

  /** Gives the peer more claims than one step removes, and returns them in the table's order. */
  private List<Claim> peerClaims() {
    var claims = IntStream.rangeClosed(1, 20_000).mapToObj(NameTableCostTest::peerClaim).toList();
    table.handle(new NamesInput.MemberUp(PEER), 0);
    table.handle(new NamesInput.Received(PEER, new NamesMessage.Snapshot(1, 0, 1, claims)), 0);
    return table.table().claims("").toList();
  }

  private static Claim peerClaim(int i) {
    return Claim.first(
        new ProcessName("n" + i), 1, new Pid(PEER, i), new RegistrationId(PEER, i), Map.of());
  }

  @Test
  void an_idle_table_wakes_once_a_second() {
    table.tick(table.wakeNanos());

    assertThat(table.wakeNanos()).isEqualTo(2_000_000_000L);
  }
}
