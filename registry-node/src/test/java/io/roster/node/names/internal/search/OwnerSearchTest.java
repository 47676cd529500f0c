package io.roster.node.names.internal.search;

import static io.roster.node.names.claim.SampleClaims.NAME;
import static io.roster.node.names.claim.SampleClaims.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.InMemoryCluster;
import io.roster.node.names.ManualScheduler;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.SampleClaims;
import io.roster.node.names.internal.NamesMessage.Verified;
import io.roster.node.names.internal.NamesMessage.Verify;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.search.OwnerSearch.Result;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The searches of node a. The test plays the store, node b and the clock. */
class OwnerSearchTest {

  private static final Claim CLAIM = SampleClaims.claim("b", 1, 1);
  private static final StoreAnswer FREE = new StoreAnswer.Released();
  private static final Duration BUDGET = Duration.ofMinutes(1);

  private final InMemoryCluster cluster = new InMemoryCluster();
  private final Map<ProcessName, Claim> table = new HashMap<>();
  private final Queue<Consumer<StoreAnswer>> reads = new ArrayDeque<>();
  private final Queue<Verify> sent = new ArrayDeque<>();
  private final ManualScheduler clock = new ManualScheduler();
  private final InMemoryCluster.Node b = cluster.start("b", 1);
  private final OwnerSearch search =
      new OwnerSearch(
          node("a"),
          new OwnerSearch.Ports(
              name -> Optional.ofNullable(table.get(name)),
              (_, done) -> reads.add(done),
              cluster.start("a", 1).membership(),
              (_, message) -> sent.add((Verify) message)),
          clock);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void searches_share_the_next_read_and_never_one_that_has_started() {
    var early = find();
    var later = List.of(find(), find());
    answer(FREE);
    assertThat(early).isCompletedWithValue(Result.FREE);

    answer(new StoreAnswer.Taken(CLAIM));
    verify(true);
    later.forEach(it -> assertThat(it).isCompletedWithValue(Result.of(CLAIM)));
    assertThat(reads).isEmpty();
    assertThat(sent).isEmpty();
  }

  @Test
  void a_record_is_no_owner_after_its_release_or_the_death_of_its_node() {
    var released = find();
    answer(new StoreAnswer.Taken(CLAIM));
    verify(false);
    assertThat(released).isCompletedWithValue(Result.FREE);

    cluster.declareDead(b);
    cluster.awaitDelivery();
    var dead = find();
    answer(new StoreAnswer.Taken(CLAIM));
    assertThat(dead).isCompletedWithValue(Result.FREE);
  }

  @Test
  void a_silent_store_delays_a_miss_briefly_and_a_new_name_not_at_all() {
    var hurried = search.find(NAME, Optional.empty(), Duration.ofMillis(100));
    var patient = find();
    clock.advance(50);
    assertThat(hurried).isCompletedWithValue(Result.UNKNOWN);
    assertThat(patient).isNotDone();
    clock.advance(450);
    assertThat(patient).isCompletedWithValue(Result.UNKNOWN);

    var arriving = find();
    table.put(NAME, CLAIM);
    search.onClaim(NAME);
    clock.advance(0);
    assertThat(arriving).isCompletedWithValue(Result.of(CLAIM));
  }

  @Test
  void a_silent_owner_gets_two_seconds() {
    var result = find();
    answer(new StoreAnswer.Taken(CLAIM));
    clock.advance(1_999);
    assertThat(result).isNotDone();
    clock.advance(1);
    assertThat(result).isCompletedWithValue(Result.UNKNOWN);
  }

  @Test
  void a_flood_of_misses_has_few_reads_and_ends_its_oldest_searches() {
    var flood =
        IntStream.rangeClosed(0, OwnerSearch.SEARCHES_MAX)
            .mapToObj(i -> search.find(new ProcessName("n" + i), Optional.empty(), BUDGET))
            .toList();
    assertThat(flood.getLast()).isCompletedWithValue(Result.UNKNOWN);
    clock.advance(0);
    assertThat(flood.getFirst()).isCompletedWithValue(Result.UNKNOWN);
    assertThat(flood).filteredOn(it -> !it.isDone()).hasSize(OwnerSearch.BEGUN_MAX);

    assertThat(reads).hasSize(StoreReads.RUNNING_MAX);

    clock.advance(500);
    int open = reads.size();
    answer(FREE);
    assertThat(reads).hasSize(open - 1);
  }

  @Test
  void reads_that_hang_make_way_for_others_up_to_a_limit() {
    for (int i = 0; i < 2 * StoreReads.OPEN_MAX; i++) {
      var _ = search.find(new ProcessName("n" + i), Optional.empty(), BUDGET);
      clock.advance(10);
      assertThat(reads).hasSize(Math.min(i + 1, StoreReads.OPEN_MAX));
    }
  }

  @Test
  void closing_ends_pending_and_later_searches() {
    var pending = find();
    search.close();
    assertThat(pending).isCompletedWithValue(Result.UNKNOWN);
    assertThat(find()).isCompletedWithValue(Result.UNKNOWN);
  }

  private CompletableFuture<Result> find() {
    var result = search.find(NAME, Optional.empty(), BUDGET);
    clock.advance(0);
    return result;
  }

  private void answer(StoreAnswer answer) {
    clock.advance(0);
    reads.remove().accept(answer);
    clock.advance(0);
  }

  private void verify(boolean isValid) {
    var reply = new Verified(sent.remove().registrations(), List.of(isValid), false);
    search.onVerified(reply);
    clock.advance(0);
  }
}
