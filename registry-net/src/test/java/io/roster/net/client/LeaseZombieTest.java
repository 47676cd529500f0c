package io.roster.net.client;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.roster.core.internal.holder.StaleCode;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.net.wire.RegistryRequest.RenewAll;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a client reports a leader, or the holder of a lease's lock, as a zombie. */
class LeaseZombieTest extends ScriptedNodeCase {

  @Test
  void a_deposed_leader_is_a_zombie_from_a_second_later_until_it_returns() {
    var leader = new StubbornLeader();
    Election election = elect(leader);
    replies.put(Renew.class, completedFuture(LOST));
    advance(9);
    assertThat(leader.interrupted).succeedsWithin(WAIT);
    assertThat(calls.zombies.count()).isZero();

    advance(1);

    assertThat(calls.zombies.list(9))
        .singleElement()
        .satisfies(
            it ->
                assertThat(it.describe()).startsWith("the leader of x (token 7) ran on for 1.0 s"),
            it -> assertThat(it.frames()).anyMatch(at -> at.contains("StubbornLeader.lead")));
    leader.mayReturn.complete(true);
    await().atMost(WAIT).until(() -> calls.zombies.count() == 0);
    election.close();
  }

  @Test
  void a_deposed_leader_that_waits_in_a_close_is_no_zombie() {
    var inner = new StubbornLeader();
    Election other = elect(inner);
    var outer = new CompletableFuture<Thread>();
    Election election =
        registry()
            .elect(
                "y",
                Map.of(),
                Duration.ofSeconds(10),
                _ -> {
                  outer.complete(Thread.currentThread());
                  try {
                    new CountDownLatch(1).await();
                  } finally {
                    other.close();
                  }
                });
    assertThat(outer).succeedsWithin(WAIT);
    replies.put(Renew.class, completedFuture(LOST));
    replies.put(RenewAll.class, completedFuture(LOST));
    advance(9);
    await()
        .atMost(WAIT)
        .until(() -> Arrays.toString(outer.join().getStackTrace()).contains("Election.close"));

    advance(5);

    assertThat(calls.zombies.list(9)).map(StaleCode::names).containsExactly("x (token 7)");
    inner.mayReturn.complete(true);
    election.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"isAlive", "remaining", "ended", "unlock", "lock", "close"})
  void the_lock_of_an_ended_lease_is_a_zombie_until_its_program_learns_of_the_end(String way) {
    Lease lease = openWithLock();
    replies.put(Renew.class, completedFuture(LOST));
    advance(11);
    assertThat(calls.zombies.count("lock")).isOne();

    switch (way) {
      case "isAlive" -> assertThat(lease.isAlive()).isFalse();
      case "remaining" -> assertThat(lease.remaining()).isZero();
      case "ended" -> assertThat(lease.ended()).isDone();
      case "unlock" -> assertThatIllegalStateException().isThrownBy(() -> lease.unlock("x"));
      case "lock" ->
          assertThatIllegalStateException().isThrownBy(() -> lease.lock("x", Duration.ZERO));
      default -> lease.close();
    }

    assertThat(calls.zombies.count()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"4, 4", "60, 10", "0, 10"})
  void a_holder_that_checks_its_lease_has_until_its_next_check_within_a_limit(int gap, int extra) {
    Lease lease = openWithLock();
    assertThat(lease.isAlive()).isTrue();
    if (gap > 0) {
      advance(gap);
      assertThat(lease.isAlive()).isTrue();
    }
    replies.put(Renew.class, completedFuture(LOST));

    advance(9 + extra);
    assertThat(calls.zombies.count()).isZero();
    advance(2);
    assertThat(calls.zombies.count()).isOne();
  }

  private Lease openWithLock() {
    Lease lease = open();
    replies.put(Acquire.class, completedFuture(reply(new Granted(7, false))));
    assertThat(lease.lock("x", Duration.ZERO)).hasValue(7);
    return lease;
  }
}
