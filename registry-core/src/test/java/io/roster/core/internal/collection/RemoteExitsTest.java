package io.roster.core.internal.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RemoteExitsTest {

  private static final NodeId NODE = new NodeId(new NodeName("a"), 1);

  private final RemoteExits exits = new RemoteExits();

  @Test
  void it_has_exactly_the_processes_that_have_exited() {
    exits.add(pid(63));
    exits.add(pid(64));

    assertThat(LongStream.range(0, 200).filter(it -> exits.contains(pid(it))))
        .containsExactly(63L, 64L);
    assertThat(exits.contains(new Pid(new NodeId(NODE.name(), 2), 63))).isFalse();
  }

  @Test
  void it_keeps_the_latest_exits_and_forgets_the_oldest() {
    long last = 2L * RemoteExits.WORDS_MAX;

    LongStream.rangeClosed(0, last).forEach(it -> exits.add(pid(64 * it)));

    assertThat(LongStream.rangeClosed(last - RemoteExits.WORDS_MAX, last))
        .allMatch(it -> exits.contains(pid(64 * it)));
    assertThat(exits.contains(pid(0))).isFalse();
  }

  private static Pid pid(long serial) {
    return new Pid(NODE, serial);
  }
}
