package io.roster.node.log.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GroupCommitTest {
  private final GroupCommit group = new GroupCommit();

  @Test
  void writers_that_keep_missing_the_commit_delay_few_commits() {
    assertThat(LongStream.generate(() -> delayAfter(3)).limit(1000).filter(it -> it > 0).count())
        .isBetween(10L, 50L);
  }

  @Test
  void writers_that_come_in_time_are_always_awaited() {
    assertThat(LongStream.generate(() -> delayAfter(4)).skip(1).limit(100)).containsOnly(30L);
  }

  /** Commits for so many of four writers, in 10 ns. */
  private long delayAfter(int writers) {
    group.started(writers, 0);
    group.committed(4, 10);
    return group.delayNanos(1, 10);
  }
}
