package io.roster.node.fleet.internal.upgrade.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.upgrade.format.DesiredWorker.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DesiredTableTest {

  private static final NodeName A = new NodeName("a");
  private static final NodeName B = new NodeName("b");

  private static final long HOUR = Duration.ofHours(1).toMillis();

  private final DesiredTable table = new DesiredTable();

  @Test
  void only_a_greater_entry_replaces_an_entry() {
    DesiredWorker first = entry("w", 1, Status.NEW, A);

    assertThat(table.join(first, 0)).isTrue();
    assertThat(table.join(first.with(Status.STOPPED), 0)).isTrue();
    assertThat(table.join(first, 0)).isFalse();

    assertThat(table.desired()).isEmpty();
    assertThat(table.find(first.name())).map(DesiredWorker::status).hasValue(Status.STOPPED);
  }

  @Test
  void only_a_new_generation_restarts_a_stopped_worker() {
    DesiredWorker first = entry("w", 1, Status.NEW, A);
    table.join(first.with(Status.STOPPED), 0);

    assertThat(table.join(first, 0)).isFalse();
    assertThat(table.join(entry("w", 3, Status.NEW, B), 0)).isTrue();
    assertThat(table.desired()).hasSize(1);
  }

  @Test
  void a_stopped_entry_drops_long_arguments_and_outranks_the_original() {
    DesiredWorker stopped = withArguments("x".repeat(10_000)).with(Status.STOPPED);
    table.join(stopped, 0);
    DesiredWorker kept = table.find(stopped.name()).orElseThrow();
    var other = new DesiredTable();
    other.join(kept, 0);

    assertThat(kept.args().size()).isLessThan(64);
    assertThat(DesiredWorker.ORDER.compare(kept, stopped)).isPositive();
    assertThat(table.join(stopped, 0)).isFalse();
    assertThat(other.sums()).isEqualTo(table.sums()).contains(kept.hash());
  }

  private static DesiredWorker withArguments(String text) {
    return new DesiredWorker(
        new ProcessName("w"), 1, Status.NEW, A, "type", ByteString.copyFromUtf8(text), 0);
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 42})
  void reordered_and_duplicated_updates_give_the_same_table(long seed) {
    var entries = new ArrayList<DesiredWorker>();
    for (int i = 0; i < 300; i++) {
      entries.add(
          entry("w" + i % 40, 1 + i % 5, List.of(Status.values()).get(i % 3), i % 2 == 0 ? A : B));
    }
    entries.forEach(entry -> table.join(entry, 0));
    var other = new DesiredTable();
    var shuffled = new ArrayList<>(entries);
    shuffled.addAll(entries.subList(0, 100));
    Collections.shuffle(shuffled, new Random(seed));
    shuffled.forEach(entry -> other.join(entry, 0));

    assertThat(other.all()).containsExactlyInAnyOrderElementsOf(table.all());
    assertThat(other.differing(table.sums())).isEmpty();
  }

  @Test
  void tables_converge_after_exchanging_the_differing_buckets() {
    var other = new DesiredTable();
    for (int i = 0; i < 500; i++) {
      table.join(entry("w" + i, 1, Status.NEW, A), 0);
      other.join(entry("w" + i, 1, Status.NEW, A), 0);
    }
    table.join(entry("only-here", 1, Status.NEW, A), 0);
    other.join(entry("only-there", 1, Status.NEW, B), 0);
    other.join(entry("w7", 2, Status.STOPPED, B), 0);

    Set<Integer> buckets = table.differing(other.sums());
    List<DesiredWorker> here = table.in(buckets);
    List<DesiredWorker> there = other.in(buckets);
    here.forEach(entry -> other.join(entry, 0));
    there.forEach(entry -> table.join(entry, 0));

    assertThat(buckets).hasSizeBetween(1, 3);
    assertThat(here.size()).isLessThan(60);
    assertThat(table.differing(other.sums())).isEmpty();
    assertThat(table.desired()).hasSize(501);
  }

  @Test
  void stopped_entries_expire_even_if_other_nodes_still_send_them() {
    var other = new DesiredTable();
    table.join(entry("w", 1, Status.STOPPED, A), HOUR);
    table.join(entry("v", 1, Status.NEW, A), HOUR);
    other.join(entry("w", 1, Status.STOPPED, A), 2 * HOUR);

    table.expireStopped(26 * HOUR);
    assertThat(table.all()).hasSize(2);

    long later = 27 * HOUR + 1;
    table.expireStopped(later);
    List.copyOf(other.all()).forEach(entry -> table.join(entry, later));
    assertThat(table.all()).hasSize(1);
    var fresh = new DesiredTable();
    fresh.join(entry("v", 1, Status.NEW, A), later);
    assertThat(fresh.differing(table.sums())).isEmpty();
  }

  @Test
  void an_expired_stop_still_replaces_a_started_entry() {
    var other = new DesiredTable();
    other.join(entry("w", 1, Status.STOPPED, A), HOUR);
    table.join(entry("w", 1, Status.STARTED, A), HOUR);

    List.copyOf(other.all()).forEach(entry -> table.join(entry, 30 * HOUR));

    assertThat(table.desired()).isEmpty();
  }

  @Test
  void a_digest_of_the_wrong_size_is_rejected() {
    assertThatThrownBy(() -> table.differing(List.of(1L))).hasMessage("expected 64 sums, got: 1");
  }

  private static DesiredWorker entry(String name, long generation, Status status, NodeName writer) {
    return new DesiredWorker(
        new ProcessName(name), generation, status, writer, "room", ByteString.EMPTY, 0);
  }
}
