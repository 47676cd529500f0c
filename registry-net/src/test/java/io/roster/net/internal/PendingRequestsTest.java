package io.roster.net.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingRequestsTest {
  private final PendingRequests<String, String> pending = new PendingRequests<>();
  private final List<String> replies = new ArrayList<>();

  @Test
  void a_request_ends_once() {
    long id = pending.add("a", () -> "lost", replies::add);
    pending.complete(id, "first");
    pending.complete(id, "second");
    pending.abandonAll();
    assertThat(replies).containsExactly("first");
  }

  @Test
  void the_loss_of_a_peer_ends_only_its_requests_and_the_oldest_first() {
    for (int i = 0; i < 13; i++) { // The next ids then wrap around in a hash table.
      pending.complete(pending.add("a", () -> "lost", _ -> {}), "done");
    }
    var other = pending.add("b", "stopped");
    List.of("1", "2", "3").forEach(it -> pending.add("a", () -> it, replies::add));

    pending.idsOf("a").forEach(pending::abandon);

    assertThat(replies).containsExactly("1", "2", "3");
    assertThat(other.result()).isNotDone();
    pending.abandonAll();
    assertThat(other.result()).isCompletedWithValue("stopped");
  }
}
