package io.roster.net.client;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.OfWatch;
import io.roster.net.wire.RegistryReply.OfWatches;
import io.roster.net.wire.RegistryRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WatchPollsTest {
  private static final Failed LOST = new Failed(RegistryReply.Problem.UNKNOWN, "lost");

  private final Map<Long, CompletableFuture<RegistryReply>> pending = new HashMap<>();
  private final WatchPolls polls = new WatchPolls(this::receive);

  @Test
  void a_listener_that_lags_gets_each_name_once_and_delays_no_other() {
    WatchInbox slow = follow(1, 7);
    WatchInbox quick = follow(2, 7);

    reply(7, new OfWatch(List.of(1L, 2L), gone("a")));
    assertThat(quick.take()).contains(gone("a"));
    reply(7, new OfWatch(List.of(1L), gone("b", "a")), new OfWatch(List.of(2L), gone("b")));

    assertThat(quick.take()).contains(gone("b"));
    assertThat(slow.take()).contains(gone("a", "b"));
  }

  @Test
  void changes_that_overtake_the_end_of_the_snapshot_wait_for_the_watch() {
    var _ = follow(1, 7);
    WatchInbox late = polls.open(2);

    reply(7, new OfWatch(List.of(2L), gone("a")));
    polls.follow(2, 7);

    assertThat(late.take()).contains(gone("a"));
  }

  @Test
  void a_lost_reply_that_overtakes_the_end_of_the_snapshot_ends_the_watch() {
    var _ = follow(1, 7);
    WatchInbox late = polls.open(2);
    WatchInbox moved = polls.open(3);

    requireNonNull(pending.remove(7L)).complete(LOST);
    polls.follow(2, 7);
    polls.follow(3, 8);
    reply(8, new OfWatch(List.of(3L), gone("a")));

    assertThat(pending).containsOnlyKeys(8L);
    assertThat(late.take()).isEmpty();
    assertThat(moved.take()).contains(gone("a"));
  }

  @Test
  void a_failed_poll_ends_only_the_watches_of_its_connection() {
    WatchInbox old = follow(1, 7);
    WatchInbox moved = follow(2, 8);

    requireNonNull(pending.remove(7L)).complete(LOST);
    reply(8, new OfWatch(List.of(2L), gone("a")));

    assertThat(old.take()).isEmpty();
    assertThat(moved.take()).contains(gone("a"));
    assertThat(pending).containsOnlyKeys(8L);
  }

  @Test
  void polling_stops_when_the_node_has_ended_the_last_watch_and_begins_with_the_next() {
    WatchInbox inbox = follow(1, 7);

    reply(7, new OfWatch(List.of(1L), LOST));

    assertThat(pending).isEmpty();
    assertThat(inbox.take()).isEmpty();
    var _ = follow(2, 7);
    assertThat(pending).containsOnlyKeys(7L);
  }

  @Test
  void a_shared_watch_has_the_unread_changes_and_ends_with_its_last_reader() {
    WatchInbox first = follow(1, 7);
    reply(7, new OfWatch(List.of(1L), gone("a")));
    WatchInbox second = polls.share(first).orElseThrow();

    assertThat(polls.close(first)).isFalse();
    reply(7, new OfWatch(List.of(1L), gone("b")));

    assertThat(polls.share(first)).isEmpty();
    assertThat(second.take()).contains(gone("a", "b"));
    assertThat(polls.close(second)).isTrue();
  }

  private CompletableFuture<RegistryReply> receive(RegistryRequest request) {
    var reply = new CompletableFuture<RegistryReply>();
    assertThat(pending.put(((RegistryRequest.PollAll) request).session(), reply)).isNull();
    return reply;
  }

  private WatchInbox follow(long watch, long session) {
    WatchInbox inbox = polls.open(watch);
    polls.follow(watch, session);
    return inbox;
  }

  private void reply(long session, OfWatch... parts) {
    requireNonNull(pending.remove(session)).complete(new OfWatches(List.of(parts)));
  }

  private static Changes gone(String... names) {
    return new Changes(List.of(), List.of(names), true);
  }
}
