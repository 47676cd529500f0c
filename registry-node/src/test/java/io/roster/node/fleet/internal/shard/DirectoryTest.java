package io.roster.node.fleet.internal.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DirectoryTest {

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
