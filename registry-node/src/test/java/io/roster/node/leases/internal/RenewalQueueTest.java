package io.roster.node.leases.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryRequest.Renew;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RenewalQueueTest {
  private final List<CompletableFuture<RegistryReply>> started = new ArrayList<>();
  private final RenewalQueue queue =
      new RenewalQueue(
          () -> this.nowNanos,
          _ -> {
            started.add(new CompletableFuture<>());
            return started.getLast();
          });

  private long nowNanos;

  @Test
  void renewals_that_share_a_reply_count_as_late_until_it_comes() {
    var reply = new CompletableFuture<RegistryReply>();
    var _ = queue.track(RenewalQueue.BUSY - 1, new CompletableFuture<>());
    nowNanos += RenewalQueue.LATE.toNanos();
    var _ = queue.track(1, reply);
    assertThat(queue.isBehind()).isFalse();
    nowNanos += RenewalQueue.LATE.toNanos();
    assertThat(queue.isBehind()).isTrue();
    reply.complete(new Done());
    assertThat(queue.isBehind()).isFalse();
  }

  @Test
  void a_node_is_behind_only_while_many_leases_are_late() {
    for (int i = 1; i < RenewalQueue.BUSY; i++) {
      var _ = renew("early" + i, 1);
    }
    nowNanos += RenewalQueue.LATE.toNanos();
    var _ = renew("last", 2);
    assertThat(queue.isBehind()).isFalse();

    nowNanos += RenewalQueue.LATE.toNanos();
    assertThat(queue.isBehind()).isTrue();

    started.getLast().complete(new Done());
    assertThat(queue.isBehind()).isFalse();
  }

  @Test
  void on_a_busy_node_the_later_renewals_of_a_lease_share_one_that_starts_after_them() {
    var _ = renew("other", RenewalQueue.BUSY);
    var first = renew("a", 1);
    var later = renew("a", RenewalQueue.WAITING_MAX);
    assertThat(renew("a", 1).getFirst()).isCompletedWithValueMatching(it -> it instanceof Failed);
    assertThat(started).hasSize(RenewalQueue.BUSY + 1);

    started.getLast().complete(new Done());
    assertThat(first).allMatch(CompletableFuture::isDone);
    assertThat(later).noneMatch(CompletableFuture::isDone);

    started.getLast().complete(new Done());
    assertThat(later).allMatch(CompletableFuture::isDone);
    assertThat(started).hasSize(RenewalQueue.BUSY + 2);
  }

  @Test
  void renewals_overlap_again_when_the_node_has_caught_up() {
    var _ = renew("a", RenewalQueue.BUSY + 10);
    while (!started.isEmpty()) {
      started.removeFirst().complete(new Done());
    }

    var _ = renew("a", RenewalQueue.BUSY);

    assertThat(started).hasSize(RenewalQueue.BUSY);
  }

  private List<CompletableFuture<RegistryReply>> renew(String lease, int times) {
    return Stream.generate(() -> queue.submit(new Renew(lease))).limit(times).toList();
  }
}
