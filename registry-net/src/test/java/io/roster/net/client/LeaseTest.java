package io.roster.net.client;

import static java.lang.Thread.State.WAITING;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import io.roster.core.server.CallFailure;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryReply.Renewed;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Audit;
import io.roster.net.wire.RegistryRequest.Open;
import io.roster.net.wire.RegistryRequest.Poll;
import io.roster.net.wire.RegistryRequest.PollAll;
import io.roster.net.wire.RegistryRequest.Release;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.net.wire.RegistryRequest.RenewAll;
import io.roster.net.wire.RegistryRequest.Revoke;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client's side of a lease and of what is built on leases and watches. */
class LeaseTest extends ScriptedNodeCase {

  @Test
  void a_lease_ends_one_time_to_live_after_it_sent_its_last_confirmed_renewal() {
    Lease lease = open();
    advance(60);
    var slow = new CompletableFuture<Result>();
    replies.put(Renew.class, slow);
    advance(1);
    replies.put(Renew.class, completedFuture(LOST));
    advance(5);
    slow.complete(reply(new Done()));

    advance(4);
    assertThat(lease.ended()).isNotDone();
    advance(1);

    assertThat(lease.ended().getNow("")).contains("no renewal", "connection lost");
    assertThat(sent.getLast()).isEqualTo(new Revoke("id"));
  }

  @ParameterizedTest
  @CsvSource({"1000, 750", "3000, 2250", "10000, 9000", "60000, 59000"})
  void a_node_that_holds_each_renewal_takes_nothing_from_the_time_left_for_a_fault(
      long ttlMillis, long leftMillis) {
    Lease lease = registry().lease(Duration.ofMillis(ttlMillis));
    for (int i = 0; i < 10; i++) {
      var held = new CompletableFuture<Result>();
      replies.put(Renew.class, held);
      long sentNanos = timers.element().nanos();
      nowNanos = sentNanos;
      advance(0);
      nowNanos = sentNanos + Renew.HOLD.toNanos();

      assertThat(lease.remaining()).hasMillis(leftMillis);
      held.complete(reply(new Done()));
    }
  }

  @Test
  void a_client_leaves_a_silent_node_in_the_second_that_passes_a_quarter_of_its_time() {
    var _ = registry().lease(Duration.ofMillis(15_900));
    replies.put(Renew.class, new CompletableFuture<>());
    advance(4);
    assertThat(moves).isOne();
  }

  @Test
  void a_lease_ends_when_a_lone_grant_has_been_lacking_for_a_time_to_live() {
    Lease lease = openWithLackingGrant();

    advance(10);
    assertThat(lease.isAlive()).isTrue();
    advance(3);

    assertThat(lease.ended().getNow("")).contains("it lost x");
    assertThat(sent).contains(new Revoke("id"));
  }

  @ParameterizedTest
  @CsvSource({"7, true", "6, false"})
  void a_lease_ends_if_a_founding_has_lost_its_last_grant(long keptToken, boolean lives) {
    Lease lease = open();
    replies.put(Acquire.class, completedFuture(reply(new Granted(7, false))));
    assertThat(lease.register("x", Map.of())).isTrue();

    replies.put(Renew.class, completedFuture(reply(new Done(keptToken))));
    advance(20);

    assertThat(lease.isAlive()).isEqualTo(lives);
  }

  @Test
  void a_lone_grant_that_is_released_ends_no_lease() {
    Lease lease = openWithLackingGrant();
    advance(5);

    lease.unregister("x");
    advance(60);

    assertThat(lease.isAlive()).isTrue();
    assertThat(count(Audit.class)).isOne();
  }

  @Test
  void audits_go_in_parts_and_end_when_a_heal_has_spread_the_grants() {
    Lease lease = openWithLackingGrant();
    for (int i = 0; i < Audit.NAMES_MAX; i++) {
      assertThat(lease.register("x" + i, Map.of())).isTrue();
    }
    advance(5);

    replies.remove(Audit.class);
    advance(60);

    assertThat(lease.isAlive()).isTrue();
    assertThat(count(Audit.class)).isEqualTo(3);
  }

  @Test
  void audits_reach_all_grants_while_a_node_stays_away() {
    Lease lease = openWithLackingGrant();
    for (int i = 0; i < Audit.NAMES_MAX; i++) {
      assertThat(lease.register("x" + i, Map.of())).isTrue();
    }
    replies.put(Audit.class, completedFuture(reply(new RegistryReply.Pending())));

    advance(15);

    var last = new RegistryRequest.Held("x" + (Audit.NAMES_MAX - 1), false);
    assertThat(sent).anyMatch(it -> it instanceof Audit audit && audit.names().contains(last));
  }

  @Test
  void an_audit_that_fails_ends_no_lease() {
    Lease lease = openWithLackingGrant();
    replies.put(Audit.class, completedFuture(reply(new Failed(Problem.FULL, "no room"))));

    advance(60);

    assertThat(lease.isAlive()).isTrue();
    assertThat(moves).isZero();
  }

  @Test
  void leases_that_began_at_any_time_come_to_share_one_request_and_none_is_late() {
    var leases = new ArrayList<Lease>();
    for (int i = 0; i < 9; i++) {
      nowNanos = i * 100_000_000L;
      leases.add(open());
    }
    for (int i = 0; i < 10; i++) {
      nowNanos = timers.element().nanos();
      assertThat(leases).allMatch(it -> it.remaining().toMillis() >= 9_025);
      advance(0);
    }

    assertThat(sent.getLast()).isEqualTo(new RenewAll(Collections.nCopies(9, "id")));
  }

  @Test
  void leases_share_a_renewal_and_each_gets_its_own_reply() {
    Lease renewed = open();
    nowNanos = 100_000_000;
    Lease ended = open();
    Lease slow = open();
    var outcomes =
        List.<RegistryReply>of(
            new Done(), new Failed(Problem.ENDED, "why"), new RegistryReply.Pending());
    replies.put(RenewAll.class, completedFuture(reply(new Renewed(outcomes))));
    replies.put(Renew.class, new CompletableFuture<>());

    advance(1);

    assertThat(count(RenewAll.class)).isOne();
    assertThat(count(Renew.class)).isOne();
    assertThat(renewed.remaining()).hasMillis(9_875);
    assertThat(ended.isAlive()).isFalse();
    assertThat(slow.remaining()).hasMillis(9_000);
  }

  @Test
  void a_lease_that_fails_beside_confirmed_ones_moves_the_client_only_after_half_its_time() {
    var _ = List.of(open(), open());
    var outcomes = List.<RegistryReply>of(new Done(), new Failed(Problem.UNAVAILABLE, "why"));
    replies.put(RenewAll.class, completedFuture(reply(new Renewed(outcomes))));
    replies.put(Renew.class, new CompletableFuture<>());

    advance(5);
    assertThat(moves).isZero();

    advance(1);
    assertThat(moves).isOne();
  }

  @Test
  void a_request_that_fails_while_renewals_are_confirmed_does_not_move_the_client() {
    var _ = open();
    var slow = new CompletableFuture<Result>();
    replies.put(Open.class, slow);
    var refused = calls.send(new Open(10_000), WAIT);
    advance(5);

    slow.complete(reply(new Failed(Problem.UNAVAILABLE, "overloaded")));

    assertThat(refused).isDone();
    assertThat(moves).isZero();
  }

  @Test
  void a_client_stays_on_a_node_that_confirms_some_of_its_leases() {
    var _ = List.of(open(), open());
    var outcomes = List.<RegistryReply>of(new Done(), new RegistryReply.Pending());
    replies.put(RenewAll.class, completedFuture(reply(new Renewed(outcomes))));
    replies.put(Renew.class, new CompletableFuture<>());

    advance(8);

    assertThat(moves).isZero();
  }

  @Test
  void a_client_with_many_leases_gives_the_next_node_time() {
    for (int i = 0; i < 1_000; i++) {
      calls.track(open(), () -> completedFuture(true));
    }
    replies.put(RenewAll.class, new CompletableFuture<>());

    advance(5);
    assertThat(moves).isZero();
    advance(3);
    assertThat(moves).isOne();
  }

  @Test
  void a_client_with_many_leases_sends_a_late_node_less_and_stays_while_it_replies() {
    for (int i = 0; i < RenewAll.LEASES_MAX; i++) {
      var _ = open();
    }
    var late = new CompletableFuture<Result>();
    replies.put(RenewAll.class, late);
    advance(1);
    replies.put(RenewAll.class, new CompletableFuture<>());
    advance(3);
    assertThat(count(RenewAll.class)).isEqualTo(2);

    late.complete(reply(new Renewed(Collections.nCopies(RenewAll.LEASES_MAX, new Done()))));
    advance(4);

    assertThat(moves).isZero();
  }

  @Test
  void a_pending_renewal_counts_from_its_repeat() {
    var leases = List.of(open(), open());
    var late = new CompletableFuture<Result>();
    replies.put(RenewAll.class, late);
    advance(1);

    late.complete(reply(new Renewed(List.of(new Done(), new RegistryReply.Pending()))));

    assertThat(leases.getLast().remaining()).hasSeconds(10);
  }

  @Test
  void a_slow_node_gets_fewer_renewals_until_it_is_quick_again() {
    replies.put(Open.class, completedFuture(reply(new Opened("id", OWNER))));
    var lease = new Lease(calls, () -> nowNanos, Duration.ofSeconds(16), "");
    var slow = new CompletableFuture<Result>();
    replies.put(Renew.class, slow);
    advance(1);
    nowNanos = 1_800_000_000;
    slow.complete(reply(new Done()));

    advance(2);
    assertThat(count(Renew.class)).isOne();
    advance(3);
    assertThat(count(Renew.class)).isEqualTo(4);
    assertThat(lease.isAlive()).isTrue();
  }

  @Test
  void thousands_of_leases_back_off_from_a_node_that_is_only_a_little_slow() {
    Lease lease = registry().lease(Duration.ofSeconds(16));
    for (int i = 0; i < 5000; i++) {
      calls.track(i, () -> completedFuture(true));
    }
    var slow = new CompletableFuture<Result>();
    replies.put(Renew.class, slow);
    advance(1);
    nowNanos = 1_300_000_000;
    slow.complete(reply(new Done()));

    advance(2);
    assertThat(count(Renew.class)).isOne();
    advance(1);
    assertThat(lease.remaining()).isGreaterThan(Duration.ofSeconds(15));
  }

  @Test
  void renewals_that_do_not_fit_into_one_frame_are_sent_singly_without_a_delay() {
    var leases = List.of(open(), open());
    var tooLarge = new CallFailure.TooLarge(2_000, 1_024);
    replies.put(RenewAll.class, completedFuture(new Result.Failure(tooLarge)));

    advance(40);

    assertThat(leases).allMatch(Lease::isAlive);
    assertThat(count(Renew.class)).isEqualTo(82);
  }

  @ParameterizedTest
  @CsvSource({"60000, 10000, true", "10000, 9999, false", "500, 500, false", "0, 0, false"})
  void only_a_wait_that_takes_several_requests_keeps_its_place(
      long waitMillis, long sentMillis, boolean keepsPlace) {
    replies.put(Acquire.class, completedFuture(reply(new Granted(1, false))));

    var _ = open().lock("x", Duration.ofMillis(waitMillis));

    assertThat(sent.getLast())
        .isEqualTo(new Acquire("id", "x", true, Map.of(), sentMillis, 0, keepsPlace, false));
  }

  @ParameterizedTest
  @CsvSource({"10000, true", "9999, false", "10001, false"})
  void a_wait_of_ten_seconds_keeps_its_place_without_the_flag(long millis, boolean keepsPlace) {
    assertThat(new Acquire("id", "x", true, Map.of(), millis, 0).keepsPlace())
        .isEqualTo(keepsPlace);
  }

  @Test
  void a_renewal_overtakes_a_flood_of_registrations_whose_backlog_is_bounded() {
    Lease lease = open();
    var slow = new CompletableFuture<Result>();
    replies.put(Acquire.class, slow);
    var metadata = Map.of("k", "x".repeat(32 << 10));
    var all =
        IntStream.range(0, 2_100).mapToObj(it -> lease.registerAsync("n" + it, metadata)).toList();

    advance(1);
    assertThat(count(Acquire.class)).isEqualTo(8);
    assertThat(count(Renew.class)).isOne();
    assertThat(all.getLast()).isCompletedExceptionally();

    var release = calls.send(new Release("id", "n0", false, 0), WAIT);
    slow.complete(reply(new Granted(1, false)));
    assertThat(release).isCompletedWithValue(new Done());
    assertThat(all.subList(0, 2_000)).allMatch(it -> it.getNow(false));
  }

  @Test
  void a_paused_holder_does_not_trust_its_lease() {
    Lease lease = open();
    nowNanos = Duration.ofSeconds(10).toNanos();
    assertThat(lease.isAlive()).isFalse();
  }

  @Test
  void a_request_without_a_reply_is_repeated_in_a_new_generation() {
    replies.put(Acquire.class, completedFuture(LOST));
    var registered = open().registerAsync("x", Map.of());
    replies.put(Acquire.class, completedFuture(reply(new Granted(1, false))));

    advance(1);

    assertThat(registered).isCompletedWithValue(true);
    assertThat(sent)
        .filteredOn(Acquire.class::isInstance)
        .map(it -> ((Acquire) it).generation())
        .containsExactly(0L, 1L);
  }

  @Test
  void no_request_for_a_name_overtakes_an_earlier_one_that_is_repeated() throws Exception {
    Lease lease = open();
    replies.put(Acquire.class, completedFuture(LOST));
    var _ = lease.registerAsync("x", Map.of("version", "1"));
    replies.put(Acquire.class, completedFuture(reply(new Granted(1, false))));
    var _ = lease.registerAsync("x", Map.of("version", "2"));
    Thread release = Thread.startVirtualThread(() -> lease.unregister("x"));
    await().atMost(WAIT).until(() -> !release.isAlive() || release.getState() == WAITING);
    assertThat(lease.registerAsync("other", Map.of())).isCompletedWithValue(true);
    sent.clear();

    advance(1);

    release.join();
    assertThat(sent)
        .filteredOn(it -> it instanceof Acquire || it instanceof Release)
        .map(it -> it instanceof Acquire acquire ? acquire.metadata().get("version") : "release")
        .containsExactly("1", "2", "release");
  }

  @Test
  void requests_behind_an_earlier_one_are_limited_and_end_with_the_lease() {
    Lease lease = open();
    replies.put(Acquire.class, new CompletableFuture<>());
    var accepted =
        IntStream.rangeClosed(0, 65_536).mapToObj(_ -> lease.registerAsync("x", Map.of())).toList();

    assertThat(lease.registerAsync("x", Map.of())).isCompletedExceptionally();
    assertThat(accepted.stream().filter(CompletableFuture::isDone).count()).isZero();

    lease.close();
    assertThat(accepted.getLast().exceptionNow()).hasMessageContaining("it was closed");
  }

  @Test
  void only_an_outcome_that_stays_unknown_ends_the_lease() {
    Lease lease = open();
    for (Problem problem : List.of(Problem.UNAVAILABLE, Problem.UNKNOWN)) {
      replies.put(Acquire.class, completedFuture(reply(new Failed(problem, "why"))));
      var registered = lease.registerAsync("x", Map.of());
      advance(31);

      assertThat(registered).isCompletedExceptionally();
      assertThat(lease.isAlive()).isEqualTo(problem == Problem.UNAVAILABLE);
    }
  }

  @Test
  void an_interrupted_wait_ends_the_lease() {
    Lease lease = open();
    replies.put(Acquire.class, new CompletableFuture<>());
    Thread.currentThread().interrupt();

    assertThatIllegalStateException().isThrownBy(() -> lease.lock("x", Duration.ofDays(1)));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(sent.getLast()).isEqualTo(new Revoke("id"));
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void a_request_in_doubt_leaves_the_held_locks_until_the_close(boolean isInterrupted) {
    Lease lease = open();
    replies.put(Acquire.class, completedFuture(reply(new Granted(7, false))));
    assertThat(lease.lock("held", Duration.ZERO)).isPresent();
    replies.put(Acquire.class, completedFuture(LOST));

    if (isInterrupted) {
      Thread.currentThread().interrupt();
      assertThatIllegalStateException().isThrownBy(() -> lease.register("x", Map.of()));
      assertThat(Thread.interrupted()).isTrue();
    } else {
      var _ = lease.registerAsync("x", Map.of());
      advance(31);
    }

    assertThat(lease.isAlive()).isFalse();
    assertThat(count(Revoke.class)).isZero();
    lease.close();
    assertThat(count(Revoke.class)).isOne();
  }

  @Test
  void a_long_wait_and_an_election_outlast_minutes_of_refusals() {
    Lease lease = open();
    replies.put(Acquire.class, completedFuture(reply(new Failed(Problem.UNAVAILABLE, "why"))));
    var token = new CompletableFuture<OptionalLong>();
    Thread.startVirtualThread(() -> token.complete(lease.lock("x", Duration.ofHours(1))));
    try (var election = registry().elect("y", Map.of(), _ -> new CountDownLatch(1).await())) {
      await().atMost(WAIT).until(() -> count(Acquire.class) == 2);
      advance(120);

      replies.put(Acquire.class, completedFuture(reply(new Granted(7, false))));
      await()
          .atMost(WAIT)
          .until(
              () -> {
                advance(1);
                return token.isDone() && election.isLeader();
              });
      assertThat(token).isCompletedWithValue(OptionalLong.of(7));
      assertThat(count(Open.class)).isEqualTo(2);
    }
  }

  @Test
  void a_failed_renewal_is_repeated_on_another_node_before_the_next_is_due() {
    var _ = open();
    advance(5);
    assertThat(moves).isZero();
    var refusal = new CompletableFuture<Result>();
    replies.put(Renew.class, refusal);
    advance(1);
    replies.remove(Renew.class);

    refusal.complete(reply(new Failed(Problem.UNAVAILABLE, "no quorum")));
    advance(1);

    assertThat(moves).isOne();
    assertThat(count(Renew.class)).isEqualTo(8);
  }

  @Test
  void renewals_without_a_reply_move_the_client_within_three_seconds_and_then_again() {
    var _ = open();
    replies.put(Renew.class, new CompletableFuture<>());
    advance(2);
    assertThat(moves).isZero();
    advance(1);
    assertThat(moves).isOne();
    advance(1);
    assertThat(moves).isEqualTo(2);
  }

  @Test
  void closing_a_lease_that_has_ended_still_waits_for_the_release() {
    Lease lease = open();
    replies.put(Acquire.class, new CompletableFuture<>());
    replies.put(Revoke.class, new CompletableFuture<>());
    Thread.currentThread().interrupt();
    assertThatIllegalStateException().isThrownBy(() -> lease.lock("x", Duration.ofDays(1)));

    for (Runnable close :
        List.<Runnable>of(lease::close, () -> RegistryCalls.awaitClose(calls.startClose()))) {
      var spent = Stopwatch.createStarted();
      close.run();
      assertThat(spent.elapsed()).isGreaterThan(Duration.ofSeconds(1));
    }
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void a_revocation_is_repeated_until_a_node_confirms_it() {
    var _ = open();
    replies.put(Renew.class, completedFuture(LOST));
    replies.put(Revoke.class, completedFuture(LOST));
    advance(10);
    replies.remove(Revoke.class);

    advance(5);

    assertThat(count(Revoke.class)).isEqualTo(2);
  }

  @Test
  void an_unlock_ends_the_waits_for_its_lock_and_outdates_their_requests() throws Exception {
    Lease lease = open();
    var answer = new CompletableFuture<Result>();
    replies.put(Acquire.class, answer);
    var token = new CompletableFuture<OptionalLong>();
    Thread.startVirtualThread(() -> token.complete(lease.lock("x", Duration.ofDays(1))));
    await().atMost(Duration.ofMinutes(1)).until(() -> count(Acquire.class) == 1);
    lease.unlock("other");
    assertThat(token).isNotDone();

    lease.unlock("x");
    assertThat(sent.getLast()).isEqualTo(new Release("id", "x", true, 1));
    answer.complete(reply(new Failed(Problem.UNAVAILABLE, "cancelled")));
    advance(1);

    assertThat(token.get()).isEmpty();
    assertThat(count(Acquire.class)).isOne();
    assertThat(lease.isAlive()).isTrue();
  }

  @Test
  void closing_a_lease_on_the_io_thread_does_not_wait() {
    isOnIoThread = true;
    replies.put(Revoke.class, new CompletableFuture<>());

    Thread closer = Thread.startVirtualThread(open()::close);

    await()
        .atMost(WAIT)
        .until(() -> !closer.isAlive() || closer.getState() == Thread.State.TIMED_WAITING);
    assertThat(closer.isAlive()).isFalse();
    assertThat(sent.getLast()).isEqualTo(new Revoke("id"));
  }

  @Test
  void a_leader_is_interrupted_a_second_before_the_expiry_and_keeps_its_lock_until_it_returns() {
    var leader = new StubbornLeader();
    Election election = elect(leader);
    replies.put(Renew.class, completedFuture(LOST));
    advance(8);
    assertThat(election.isLeader()).isTrue();

    advance(1);

    assertThat(leader.interrupted).succeedsWithin(WAIT);
    replies.remove(Renew.class);
    advance(60);
    assertThat(election.isLeader()).isFalse();
    assertThat(count(Revoke.class)).isZero();
    assertThat(count(Open.class)).isOne();
    leader.mayReturn.complete(true);
    await().atMost(WAIT).until(() -> count(Revoke.class) == 1 && election.isLeader());
    election.close();
  }

  @Test
  void a_leader_whose_lease_is_lost_keeps_its_lock_until_it_returns() {
    var leader = new StubbornLeader();
    Election election = elect(leader);
    replies.put(Renew.class, completedFuture(reply(new Failed(Problem.ENDED, "it lost x"))));

    advance(2);

    assertThat(leader.interrupted).succeedsWithin(WAIT);
    int early = (int) count(Revoke.class);
    leader.mayReturn.complete(true);
    election.close();
    assertThat(early).isZero();
    assertThat(count(Revoke.class)).isOne();
  }

  @Test
  void closing_the_client_releases_the_lock_of_a_leader_only_when_that_has_returned() {
    var leader = new StubbornLeader();
    var _ = elect(leader);

    var released = calls.startClose();

    assertThat(leader.interrupted).succeedsWithin(WAIT);
    assertThat(count(Revoke.class)).isZero();
    leader.mayReturn.complete(true);
    assertThat(released).succeedsWithin(WAIT);
    assertThat(sent.getLast()).isEqualTo(new Revoke("id"));
    assertThat(((Open) sent.getFirst()).label()).startsWith("election of test, pid ");
  }

  @Test
  void a_lease_that_opens_after_its_candidate_was_closed_is_revoked() {
    ClusterRegistry registry = registry();
    var late = new CompletableFuture<Result>();
    replies.put(Open.class, late);
    try (var _ = registry.elect("x", Map.of(), _ -> {})) {
      await().atMost(WAIT).until(() -> count(Open.class) == 1);
    }

    late.complete(reply(new Opened("late", OWNER)));

    assertThat(sent.getLast()).isEqualTo(new Revoke("late"));
  }

  @Test
  void an_announcement_keeps_its_name_when_an_update_is_refused() throws Exception {
    replies.put(Acquire.class, completedFuture(reply(new Granted(1, false))));
    try (var announcement = registry().announce("x", Map.of())) {
      assertThat(announcement.awaitRegistered(WAIT)).isTrue();
      replies.put(Acquire.class, completedFuture(reply(new Failed(Problem.INVALID, "no room"))));

      announcement.update(Map.of("load", "1"));

      assertThatIllegalStateException()
          .isThrownBy(() -> announcement.awaitRegistered(WAIT))
          .withMessageContaining("no room");
      assertThat(announcement.isRegistered()).isTrue();
    }
  }

  @Test
  void an_announcement_is_not_up_to_date_while_an_undone_update_is_on_its_way() throws Exception {
    replies.put(Acquire.class, completedFuture(reply(new Granted(1, false))));
    try (var announcement = registry().announce("x", Map.of("status", "down"))) {
      assertThat(announcement.awaitRegistered(WAIT)).isTrue();
      var late = new CompletableFuture<Result>();
      replies.put(Acquire.class, late);
      announcement.update(Map.of("status", "up"));
      await().atMost(WAIT).until(() -> count(Acquire.class) == 2);

      announcement.update(Map.of("status", "down"));

      assertThat(announcement.awaitRegistered(Duration.ZERO)).isFalse();
      late.complete(reply(new Granted(1, false)));
      assertThat(announcement.awaitRegistered(WAIT)).isTrue();
      assertThat(((Acquire) sent.getLast()).metadata()).containsEntry("status", "down");
    }
  }

  @Test
  void an_announcement_asks_again_only_when_a_watch_misses_the_other_owner() throws Exception {
    var connection = new CompletableFuture<Result>();
    replies.put(Acquire.class, completedFuture(reply(new RegistryReply.Taken(OWNER))));
    replies.put(Poll.class, snapshotOf("x"));
    replies.put(PollAll.class, connection);
    try (var announcement = registry().announce("x", Map.of())) {
      await().atMost(WAIT).until(() -> count(PollAll.class) == 1);
      long attempts = count(Acquire.class);
      assertThat(announcement.awaitRegistered(Duration.ofMillis(600))).isFalse();
      assertThat(count(Acquire.class)).isLessThanOrEqualTo(attempts + 1);

      replies.put(Acquire.class, completedFuture(reply(new Granted(1, false))));
      replies.put(Poll.class, snapshotOf("x2"));
      replies.put(PollAll.class, new CompletableFuture<>());
      connection.complete(LOST);

      assertThat(announcement.awaitRegistered(WAIT)).isTrue();
    }
  }

  @Test
  void an_announcement_and_an_election_wait_for_the_cluster() throws Exception {
    ClusterRegistry registry = registry();
    replies.put(Open.class, completedFuture(LOST));
    replies.put(Acquire.class, completedFuture(reply(new Granted(1, false))));
    try (var announcement = registry.announce("x", Map.of());
        var election = registry.elect("y", Map.of(), _ -> new CountDownLatch(1).await())) {
      await().atMost(WAIT).until(() -> count(Open.class) > 2);
      assertThat(announcement.awaitRegistered(Duration.ZERO)).isFalse();

      replies.put(Open.class, completedFuture(reply(new Opened("id", OWNER))));

      await().atMost(WAIT).until(() -> announcement.isRegistered() && election.isLeader());
    }
  }

  @Test
  void a_copy_starts_without_a_node_and_keeps_its_entries_until_the_next() throws Exception {
    var connection = new CompletableFuture<Result>();
    replies.put(Poll.class, completedFuture(LOST));
    replies.put(PollAll.class, connection);
    try (var copy = registry().follow("")) {
      assertThat(copy.isCurrent()).isFalse();
      replies.put(Poll.class, snapshotOf("old"));
      assertThat(copy.awaitCurrent(WAIT)).isTrue();
      replies.put(Poll.class, completedFuture(LOST));
      replies.put(PollAll.class, new CompletableFuture<>());

      connection.complete(LOST);

      await().atMost(WAIT).until(() -> !copy.isCurrent());
      assertThat(copy.get("old")).isPresent();
      replies.put(Poll.class, snapshotOf("new"));
      assertThat(copy.awaitCurrent(WAIT)).isTrue();
      assertThat(copy.entries()).map(NameEntry::name).containsExactly("new");
    }
  }

  private static CompletableFuture<Result> snapshotOf(String name) {
    var entry = new RegistryReply.Entry(name, OWNER, Map.of());
    return completedFuture(reply(new RegistryReply.Changes(List.of(entry), List.of(), true, 1)));
  }

  private long count(Class<?> kind) {
    return sent.stream().filter(kind::isInstance).count();
  }

  private Lease openWithLackingGrant() {
    Lease lease = open();
    var lacks = new RegistryReply.Lacks(new RegistryRequest.Held("x", false));
    replies.put(Acquire.class, completedFuture(reply(new Granted(7, true))));
    replies.put(Audit.class, completedFuture(reply(lacks)));
    assertThat(lease.register("x", Map.of())).isTrue();
    return lease;
  }
}
