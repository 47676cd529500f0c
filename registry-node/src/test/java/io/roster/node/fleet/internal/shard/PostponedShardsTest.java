package io.roster.node.fleet.internal.shard;

import static io.roster.node.fleet.internal.shard.PostponedShards.FAILURES_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.fleet.internal.store.ShardId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PostponedShardsTest {

  private static final int TYPES = 40;

  private final PostponedShards postponed = new PostponedShards();
  private final List<ShardId> tried = new ArrayList<>();

  PostponedShardsTest() {
    for (int i = 0; i < TYPES * FAILURES_MAX; i++) {
      postponed.add(new ShardId("type" + i / FAILURES_MAX, i % FAILURES_MAX));
    }
  }

  @Test
  void a_tick_tries_few_of_many_blocked_shards_and_each_gets_its_turn() {
    for (int tick = 1; tick <= TYPES; tick++) {
      postponed.retry(shard -> !tried.add(shard));
      assertThat(tried).hasSize(tick * FAILURES_MAX);
    }
    assertThat(tried).doesNotHaveDuplicates();
  }

  @Test
  void one_tick_takes_all_shards_that_succeed() {
    postponed.retry(tried::add);

    assertThat(tried).hasSize(TYPES * FAILURES_MAX);
    assertThat(postponed.isEmpty()).isTrue();
  }
}
