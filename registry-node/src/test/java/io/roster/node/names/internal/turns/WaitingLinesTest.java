package io.roster.node.names.internal.turns;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Machine;
import io.roster.node.names.internal.NamesMessage.Joined;
import io.roster.node.names.internal.NamesMessage.Left;
import io.roster.node.names.internal.NamesMessage.LineChange;
import io.roster.node.names.internal.NamesMessage.Waiters;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WaitingLinesTest {
  private static final long SECOND = 1_000_000_000L;
  private static final ProcessName NAME = new ProcessName("lock");
  private static final NodeId SELF = new NodeId(new NodeName("a"), 1);
  private static final NodeId PEER = new NodeId(new NodeName("b"), 1);

  private Optional<Pid> owner = Optional.of(new Pid(SELF, 1));
  private final LineTable table = new LineTable(_ -> owner);
  private final WaitingLines lines = new WaitingLines(SELF, table);
  private final ArrayDeque<Long> turns = new ArrayDeque<>();
  private final List<Waiters> sent = new ArrayList<>();
  private long lastId = 1_000;
  private long now = -1_000 * SECOND;

  @BeforeEach
  void link() {
    handle(new LineInput.LinkUp(PEER));
  }

  @Test
  void a_silent_node_costs_one_second_in_all_and_has_its_places_again_when_it_replies() {
    peerHas(300);
    assertThat(round()).isEqualTo(SECOND);
    assertThat(sent).anyMatch(Waiters::wantsAll);
    now += 3_600 * SECOND;
    assertThat(round()).isZero();

    peerHas(300);

    assertThat(round()).isEqualTo(SECOND);
  }

  @Test
  void a_node_that_replies_but_never_takes_its_turn_is_waited_for_ever_more_rarely() {
    long lost = 0;
    for (int i = 0; i < 240; i++) {
      peerHas(3);
      lost += round();
      now += SECOND;
    }

    assertThat(lost).isEqualTo(6 * SECOND);
  }

  @Test
  void a_node_that_takes_a_turn_between_its_pauses_has_its_places_after_each() {
    for (int pause = 0; pause < 4; pause++) {
      peerHas(3);
      assertThat(round()).isEqualTo(SECOND);
      peerHas(3);
      setOwner(Optional.empty());
      setOwner(Optional.of(new Pid(PEER, 1)));
    }
  }

  @Test
  void a_node_that_the_judges_hear_again_has_its_places_at_once() {
    for (int pause = 0; pause < 4; pause++) {
      peerHas(3);
      assertThat(round()).isEqualTo(SECOND);
      handle(new LineInput.Aside(Set.of(PEER.name())));
      handle(new LineInput.Aside(Set.of()));
    }
  }

  @Test
  void the_waiters_of_a_node_that_is_set_aside_or_gone_cost_nothing() {
    peerHas(300);
    handle(new LineInput.Aside(Set.of(PEER.name())));
    assertThat(round()).isZero();

    handle(new LineInput.Aside(Set.of()));
    handle(new LineInput.LinkDown(PEER));

    assertThat(round()).isZero();
    assertNothingIsLeft();
  }

  @Test
  void a_node_that_is_set_aside_takes_a_turn_only_when_no_healthy_node_waits() {
    join(1);
    var later = new Joined(7, NAME, 100, "remote", true);
    handle(new LineInput.Received(PEER, new Waiters(List.of(later), false, false)));
    handle(new LineInput.Aside(Set.of(SELF.name())));
    setOwner(Optional.empty());
    now += 10 * SECOND;
    perform(lines.tick(now));
    assertThat(turns).isEmpty();
    assertThat(table.ownerIfBehind(NAME, SELF, 1)).isPresent();

    peerHas(0);

    assertThat(turns).containsExactly(1L);
  }

  @Test
  void a_release_wakes_one_waiter_who_goes_to_the_back_after_a_second_of_silence() {
    LongStream.of(1, 2, 3).forEach(this::join);
    setOwner(Optional.empty());
    assertThat(turns).containsExactly(1L);
    turns.clear();

    assertThat(awaitTurn()).isEqualTo(SECOND);
    handle(new LineInput.Missed(1));

    assertThat(turns).containsExactly(2L);
    assertThat(table.inOrder(NAME).map(it -> it.waiter().id())).containsExactly(2L, 3L, 1L);
  }

  @Test
  void failed_attempts_at_a_free_name_back_off() {
    join(1);
    setOwner(Optional.empty());
    int attempts = 0;
    for (long spent = 0; spent < SECOND && attempts < 100; spent += awaitTurn()) {
      attempts++;
      handle(new LineInput.Missed(turns.remove()));
    }

    assertThat(attempts).isBetween(10, 25);
  }

  @Test
  void the_departure_of_a_new_owner_travels_with_its_release_or_soon_without_it() {
    LongStream.of(1, 2, 3).forEach(this::join);
    perform(lines.tick(now));
    sent.clear();

    handle(new LineInput.Quit(1, false));
    assertThat(lines.wakeNanos()).isBetween(now + 1, now + SECOND / 10);
    setOwner(Optional.empty());

    assertThat(sent).flatMap(Waiters::changes).containsExactly(new Left(1, false));
    handle(new LineInput.Quit(2, false));
    assertThat(lines.wakeNanos()).isEqualTo(now);
  }

  @Test
  void a_new_link_gets_all_waiters() {
    handle(new LineInput.LinkDown(PEER));
    LongStream.range(0, 250).forEach(this::join);
    link();

    assertThat(sent).map(Waiters::replacesAll).containsExactly(true, false, false);
    assertThat(sent).flatMap(Waiters::changes).hasSize(250);
  }

  @Test
  void beyond_the_limit_a_waiter_is_not_announced_but_gets_its_turn() {
    peerHas(30_000);
    assertThat(table.count(NAME)).isBetween(20_000, 29_000);
    assertThat(table.bytes()).isLessThan(LineTable.BYTES_MAX + 1_000);
    join(1);
    setOwner(Optional.empty());

    peerHas(0);

    assertThat(turns).containsExactly(1L);
    handle(new LineInput.Quit(1, true));
    assertNothingIsLeft();
    assertThat(sent).isEmpty();
  }

  @Test
  void a_thread_that_repeats_its_wait_within_two_seconds_keeps_its_place() {
    long id = joinAs("hasty");
    join(1);
    for (int i = 0; i < 20; i++) {
      timeOut(id);
      now += 2 * SECOND - 1;
      perform(lines.tick(now));
      assertThat(isFirst(joinAs("other" + i))).isFalse();
      id = joinAs("hasty");
      assertThat(isFirst(id)).isTrue();
    }

    timeOut(id);
    now += 2 * SECOND;
    perform(lines.tick(now));

    assertThat(isFirst(joinAs("hasty"))).isFalse();
  }

  @Test
  void a_thread_that_does_not_return_delays_nobody_and_is_forgotten() {
    timeOut(joinAs("gone"));

    assertThat(round()).isZero();
    perform(lines.tick(now));
    assertThat(lines.wakeNanos()).isEqualTo(now + LineTable.RETURN_NANOS);
    assertNothingIsLeft();
  }

  @Test
  void a_grant_without_a_wait_uses_up_the_kept_place() {
    timeOut(joinAs("hasty"));
    assertThat(lines.keepsPlaces()).isTrue();
    handle(new LineInput.Served(NAME, "hasty"));
    join(1);

    assertThat(isFirst(joinAs("hasty"))).isFalse();
  }

  @Test
  void a_thread_goes_to_the_back_when_three_waits_have_ended_in_its_turn() {
    long id = joinAs("hasty");
    join(1);
    setOwner(Optional.empty());
    for (int i = 0; i < 3; i++) {
      assertThat(turns).contains(id);
      timeOut(id);
      id = joinAs("hasty");
    }

    assertThat(isFirst(id)).isFalse();
  }

  @Test
  void beyond_the_limit_the_oldest_kept_place_is_lost() {
    IntStream.rangeClosed(0, KeptPlaces.COUNT_MAX).forEach(i -> timeOut(joinAs("t" + i)));
    join(1);

    assertThat(isFirst(joinAs("t0"))).isFalse();
    assertThat(isFirst(joinAs("t1"))).isTrue();
  }

  private void assertNothingIsLeft() {
    now += LineTable.RETURN_NANOS;
    perform(lines.tick(now));
    assertThat(table.bytes()).isZero();
    assertThat(table.lines()).isEmpty();
    assertThat(lines.wakeNanos()).isEqualTo(Machine.NEVER);
  }

  @Test
  void a_lease_whose_early_attempt_overtakes_the_release_gets_another_turn() {
    join(1);
    join(2);
    handle(new LineInput.Received(PEER, new Waiters(List.of(), false, false, Optional.of(NAME))));
    handle(new LineInput.Releasing(NAME));
    handle(new LineInput.Missed(1));
    assertThat(turns).containsExactly(1L);

    setOwner(Optional.empty());
    assertThat(turns).containsExactly(1L, 1L);
  }

  /** A local waiter arrives, and the first gets the name. Returns how long that was free. */
  private long round() {
    join(++lastId);
    setOwner(Optional.empty());
    long nanos = awaitTurn();
    setOwner(Optional.of(new Pid(SELF, 1)));
    handle(new LineInput.Quit(turns.remove(), false));
    return nanos;
  }

  private long awaitTurn() {
    long start = now;
    while (turns.isEmpty()) {
      now = Math.max(now, lines.wakeNanos());
      assertThat(now).isLessThan(start + 10 * SECOND);
      perform(lines.tick(now));
    }
    return now - start;
  }

  private void peerHas(int count) {
    var all =
        IntStream.range(0, count)
            .<LineChange>mapToObj(i -> new Joined(i, NAME, i, "remote" + i, true))
            .toList();
    handle(new LineInput.Received(PEER, new Waiters(all, true, false)));
  }

  private void join(long id) {
    handle(new LineInput.Join(id, NAME, "local" + id, true, id));
  }

  /** The description of a thread can change between its waits. */
  private long joinAs(String thread) {
    handle(new LineInput.Join(++lastId, NAME, "thread" + lastId, false, thread));
    return lastId;
  }

  private void timeOut(long id) {
    handle(new LineInput.Quit(id, true));
  }

  private boolean isFirst(long id) {
    return table.inOrder(NAME).findFirst().orElseThrow().waiter().id() == id;
  }

  private void setOwner(Optional<Pid> next) {
    owner = next;
    handle(new LineInput.Changed(NAME));
  }

  private void handle(LineInput input) {
    perform(lines.handle(input, now));
  }

  private void perform(List<LineEffect> effects) {
    for (LineEffect effect : effects) {
      switch (effect) {
        case LineEffect.Turn(long id) -> turns.add(id);
        case LineEffect.Send(var to, var news) -> {
          assertThat(to).isSubsetOf(PEER);
          to.forEach(_ -> sent.add(news));
        }
      }
    }
  }
}
