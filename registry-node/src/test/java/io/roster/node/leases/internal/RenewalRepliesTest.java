package io.roster.node.leases.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Pending;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryReply.Renewed;
import io.roster.net.wire.RegistryRequest.RenewAll;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RenewalRepliesTest {
  private final CompletableFuture<RegistryReply> first = new CompletableFuture<>();
  private final CompletableFuture<RegistryReply> second = new CompletableFuture<>();
  private final TreeMap<Duration, Runnable> timers = new TreeMap<>();
  private final CompletableFuture<RegistryReply> all =
      RenewalReplies.collect(
          new RenewAll(List.of("first", "second")),
          renew -> renew.lease().equals("first") ? first : second,
          () -> 0,
          (delay, task) -> {
            timers.put(delay, task);
            return () -> timers.remove(delay, task);
          });

  @Test
  void the_replies_have_the_order_of_the_leases() {
    var refusal = new Failed(Problem.UNAVAILABLE, "why");
    second.complete(refusal);
    first.complete(new Done());

    assertThat(all).isCompletedWithValue(new Renewed(List.of(new Done(), refusal)));
    assertThat(timers).isEmpty();
  }

  @Test
  void a_slow_lease_does_not_hold_back_the_others() {
    assertThat(timers).isEmpty();
    second.complete(new Done());
    assertThat(all).isNotDone();

    timers.firstEntry().getValue().run();

    assertThat(all).isCompletedWithValue(new Renewed(List.of(new Pending(), new Done())));
  }

  @Test
  void only_the_pending_leases_of_an_earlier_reply_are_renewed_again() {
    var reply =
        RenewalReplies.collectPending(
            new RenewAll(List.of("first", "second")),
            new Renewed(List.of(new Done(), new Pending())),
            it -> CompletableFuture.completedFuture(new Failed(Problem.ENDED, it.lease())),
            () -> 0,
            (_, _) -> () -> false);

    assertThat(reply)
        .isCompletedWithValue(
            new Renewed(List.of(new Done(), new Failed(Problem.ENDED, "second"))));
  }

  @Test
  void an_end_waits_for_no_other_lease() {
    first.complete(new Failed(Problem.ENDED, "why"));

    assertThat(timers).containsOnlyKeys(Duration.ZERO);
  }

  @Test
  void a_request_has_a_limited_number_of_leases() {
    for (int count : List.of(0, RenewAll.LEASES_MAX + 1)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> new RenewAll(Collections.nCopies(count, "id")));
    }
  }
}
