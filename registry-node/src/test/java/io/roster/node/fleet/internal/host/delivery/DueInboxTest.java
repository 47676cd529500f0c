package io.roster.node.fleet.internal.host.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.fleet.internal.shard.ShardTraffic.DueIds;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DueInboxTest {

  private static final Set<String> TYPES = Set.of("a", "b");
  private static final Due STORED = new Due(5, "b/1");

  private final DueInbox inbox =
      new DueInbox((_, _, _) -> CompletableFuture.completedFuture(List.of(STORED)));

  @Test
  void sent_ids_join_the_stored_ones_in_order_and_are_due_once() {
    var due = new Due(4, "a/1");
    var later = new Due(9, "a/2");
    inbox.add(new DueIds(Set.of("a"), false, List.of(later, due), 3_000), 0);

    assertThat(inbox.beginPass(TYPES)).containsExactly("b");
    assertThat(inbox.take(Set.of("b"), Due.START, 5).join()).containsExactly(due, STORED, later);
    assertThat(inbox.take(Set.of(), Due.START, 9).join()).containsExactly(later);
  }

  @Test
  void a_node_reads_the_store_when_its_reader_is_silent() {
    inbox.add(new DueIds(TYPES, false, List.of(), 3_000), 0);
    inbox.onSecond(_ -> true);
    inbox.onSecond(_ -> true);
    assertThat(inbox.beginPass(TYPES)).isEmpty();

    inbox.onSecond(_ -> true);
    assertThat(inbox.beginPass(TYPES)).isEqualTo(TYPES);
  }

  @Test
  void a_node_reads_the_store_when_its_reader_is_behind_its_clock() {
    inbox.add(new DueIds(TYPES, false, List.of(), 3_000), 0);
    inbox.add(new DueIds(TYPES, false, List.of(), 4_000), 31_000);

    assertThat(inbox.beginPass(TYPES)).isEqualTo(TYPES);
  }

  @Test
  void a_node_reads_the_store_once_after_an_overflow() {
    inbox.add(
        new DueIds(
            TYPES,
            false,
            IntStream.rangeClosed(0, DueInbox.IDS_MAX).mapToObj(i -> new Due(2, "a/" + i)).toList(),
            3_000),
        0);

    assertThat(inbox.beginPass(TYPES)).isEqualTo(TYPES);
    assertThat(inbox.beginPass(TYPES)).isEmpty();
  }
}
