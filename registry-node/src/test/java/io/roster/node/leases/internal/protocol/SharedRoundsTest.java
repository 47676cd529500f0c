package io.roster.node.leases.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryRequest.Release;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.net.wire.RegistryRequest.Revoke;
import io.roster.node.leases.internal.message.LeaseBatch;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseOrigin;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two voters on a network without delay, so a reply that takes any time was held. */
class SharedRoundsTest {
  private static final NodeId HOST = new NodeId(new NodeName("a"), 1);
  private static final NodeId PEER = new NodeId(new NodeName("b"), 1);
  private static final long MILLI = 1_000_000;
  private static final int CROWD = 20;

  private final ClientLeases host = voter(HOST);
  private final ClientLeases peer = voter(PEER);
  private final ArrayDeque<ClientLeaseEffect> effects = new ArrayDeque<>();
  private final Map<Long, CompletableFuture<RegistryReply>> replies = new HashMap<>();
  private long nowNanos;
  private int rounds;
  private boolean isCut;

  @BeforeEach
  void link() {
    effects.addAll(peer.handle(new ClientLeaseInput.LinkUp(HOST, 7), 0));
    effects.addAll(host.handle(new ClientLeaseInput.LinkUp(PEER, 7), 0));
    handle(host, new ClientLeaseInput.Quorum(Long.MAX_VALUE));
    handle(peer, new ClientLeaseInput.Quorum(Long.MAX_VALUE));
    for (int i = 0; i < CROWD; i++) {
      openAndRenew("crowd" + i, 60_000);
    }
    openAndRenew("id", 10_000);
    run(1_000);
  }

  @Test
  void a_thousand_separate_holders_share_fifty_rounds_and_none_waits_over_25_ms() {
    for (int i = 0; i < 1_000; i++) {
      openAndRenew("id" + i, 15_000);
    }
    run(1_000);
    rounds = 0;
    var waiting = new ArrayDeque<CompletableFuture<RegistryReply>>();

    for (int i = 0; i < 1_000; i++) {
      waiting.add(renew("id" + i));
      run(1);
      if (waiting.size() == 25) {
        assertThat(waiting.remove()).isCompletedWithValue(new Done());
      }
    }

    assertThat(rounds).isBetween(40, 51);
  }

  @Test
  void a_quiet_node_holds_no_renewal_however_many_changes_it_makes() {
    for (int i = 0; i < 100; i++) {
      assertThat(ask(new Release("id", "name", false, 0))).isDone();
    }
    for (int i = 0; i < 10; i++) {
      assertThat(renew("crowd" + i)).isCompletedWithValue(new Done());
    }
  }

  @Test
  void a_change_is_not_held_and_takes_the_held_renewals_along() {
    var held = makeBusy();
    rounds = 0;

    assertThat(ask(new Release("id", "name", false, 0))).isCompletedWithValue(new Done());

    assertThat(held).isCompletedWithValue(new Done());
    assertThat(rounds).isOne();
  }

  @Test
  void a_short_lease_is_not_held() {
    openAndRenew("short", 9_999);
    run(1_000);
    assertNotHeld("short");
  }

  @Test
  void a_lease_with_less_than_half_of_its_time_is_not_held() {
    run(4_001);
    assertNotHeld("id");
  }

  @Test
  void the_first_renewal_of_a_term_is_not_held() {
    open("new", 10_000);
    run(1_000);
    assertNotHeld("new");
  }

  @Test
  void a_repeat_is_not_held() {
    var _ = renew("id");
    run(250);
    assertNotHeld("id");
  }

  @Test
  void a_renewal_after_an_unconfirmed_one_is_not_held() {
    var _ = makeBusy();
    assertThat(renew("id")).isNotDone();
    assertThat(renew("id")).isCompletedWithValue(new Done());
  }

  @Test
  void the_news_of_an_end_is_not_held() {
    var _ = ask(new Revoke("id"));
    var _ = makeBusy();
    assertThat(renew("id")).isCompletedWithValueMatching(Failed.class::isInstance);
  }

  @Test
  void a_held_renewal_reports_an_end_that_another_node_decides_meanwhile() {
    var _ = makeBusy();
    var held = renew("id");
    handle(peer, new ClientLeaseInput.Evict(0, LeaseKey.of("id")));
    run(27);
    assertThat(held).isCompletedWithValueMatching(Failed.class::isInstance);
  }

  @Test
  void a_held_renewal_needs_a_round_that_starts_after_it() {
    var held = makeBusy();
    isCut = true;
    run(5_000);
    assertThat(held).isCompletedWithValueMatching(Failed.class::isInstance);
  }

  @Test
  void a_held_renewal_fails_with_the_quorum() {
    var held = makeBusy();
    isCut = true;
    handle(host, new ClientLeaseInput.Quorum(Long.MIN_VALUE));
    run(2);
    assertThat(held).isCompletedWithValueMatching(Failed.class::isInstance);
  }

  @Test
  void the_time_to_live_counts_from_the_arrival_of_a_held_renewal() {
    var _ = makeBusy();
    assertThat(renew("id")).isNotDone();
    run(9_999);
    assertThat(ask(new Release("id", "name", false, 0))).isCompletedWithValue(new Done());
    run(1);
    assertThat(renew("id")).isCompletedWithValueMatching(Failed.class::isInstance);
  }

  private void assertNotHeld(String id) {
    var _ = makeBusy();
    assertThat(renew(id)).isCompletedWithValue(new Done());
  }

  /** Returns a renewal that is held. */
  private CompletableFuture<RegistryReply> makeBusy() {
    for (int i = 1; i < CROWD; i++) {
      var _ = renew("crowd" + i);
    }
    var held = renew("crowd0");
    assertThat(held).isNotDone();
    return held;
  }

  private static ClientLeases voter(NodeId self) {
    return new ClientLeases(
        self, Set.of(HOST.name(), PEER.name()), new UnlimitedResources(self), 0);
  }

  private void open(String id, long ttlMillis) {
    handle(host, new ClientLeaseInput.Open(0, id, ttlMillis * MILLI, LeaseOrigin.UNKNOWN));
  }

  private void openAndRenew(String id, long ttlMillis) {
    open(id, ttlMillis);
    assertThat(renew(id)).isCompletedWithValue(new Done());
  }

  private CompletableFuture<RegistryReply> renew(String id) {
    return ask(new Renew(id));
  }

  private CompletableFuture<RegistryReply> ask(OfLease request) {
    var reply = new CompletableFuture<RegistryReply>();
    long ticket = replies.size() + 1L;
    replies.put(ticket, reply);
    handle(host, new ClientLeaseInput.Request(ticket, request));
    return reply;
  }

  private void handle(ClientLeases node, ClientLeaseInput input) {
    effects.addAll(node.handle(input, nowNanos));
    run(0);
  }

  private void run(long millis) {
    long endNanos = nowNanos + millis * MILLI;
    while (true) {
      while (!effects.isEmpty()) {
        perform(effects.remove());
      }
      ClientLeases next = host.wakeNanos() <= peer.wakeNanos() ? host : peer;
      nowNanos = Math.clamp(next.wakeNanos(), nowNanos, endNanos);
      if (next.wakeNanos() > endNanos) {
        return;
      }
      effects.addAll(next.tick(nowNanos));
    }
  }

  private void perform(ClientLeaseEffect effect) {
    if (effect instanceof ClientLeaseEffect.Reply(long ticket, RegistryReply reply)) {
      replies.getOrDefault(ticket, new CompletableFuture<>()).complete(reply);
    } else if (effect instanceof ClientLeaseEffect.Send(NodeId to, LeaseBatch batch) && !isCut) {
      rounds += (int) batch.messages().stream().filter(LeaseMessage.Mark.class::isInstance).count();
      var input = new ClientLeaseInput.Received(to.equals(HOST) ? PEER : HOST, batch);
      effects.addAll((to.equals(HOST) ? host : peer).handle(input, nowNanos));
    }
  }
}
