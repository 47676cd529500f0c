package io.roster.node.fleet.internal.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DirectoryTest {

  @Test
  void a_page_has_only_the_next_declared_workers() {
    var directory = new Directory();
    for (String name : List.of("e", "d", "b", "a")) {
      var shard = ShardId.declared(new ProcessName(name));
      var worker = new Ownership(shard, "tally", 1, 1, Optional.empty());
      directory.put(worker);
    }
    directory.put(Ownership.unopened(new ShardId("bb", 0)));
    directory.remove(ShardId.declared(new ProcessName("d")));

    assertThat(directory.declaredAfter("", 1)).map(it -> it.shard().name()).containsExactly("a");
    assertThat(directory.declaredAfter("a", 2))
        .map(it -> it.shard().name())
        .containsExactly("b", "e");
  }

  /** A change that leaves a worker unknown fails the messages that wait for its next generation. */
  @Test
  void a_late_report_of_a_stopped_worker_is_no_change() {
    var directory = new Directory();
    var shard = ShardId.declared(new ProcessName("w"));
    var stopped = new Ownership(shard, "tally", 1, 1, Optional.empty());
    assertThat(directory.merge(stopped)).isTrue();
    assertThat(directory.markStopped(stopped)).isTrue();

    assertThat(directory.merge(stopped)).isFalse();
    assertThat(directory.merge(new Ownership(shard, "tally", 2, 2, Optional.empty()))).isTrue();
  }
}
