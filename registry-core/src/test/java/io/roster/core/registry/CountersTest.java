package io.roster.core.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class CountersTest {

  @RegisterExtension final LocalNode node = new LocalNode();

  private final Counters<String> counters = new Counters<>(node.system());

  private Pid forever() {
    return node.system().spawn(self -> self.receive());
  }

  @Test
  void removing_a_counter_updates_the_sum_and_removes_an_empty_key() {
    Pid one = forever();
    Pid other = forever();
    counters.add("k", one, 2);
    counters.add("k", other, 3);

    assertThat(counters.remove("k", one)).isTrue();
    assertThat(counters.remove("k", one)).isFalse();
    assertThat(counters.sum("k")).isEqualTo(3);
    node.system().exit(other, ExitReason.killed());

    assertThat(counters.sum("k")).isZero();
    assertThat(counters.size()).isZero();
  }

  @Test
  void the_sum_tracks_additions_and_exits() {
    Pid first = forever();
    Pid second = forever();
    assertThat(counters.add("jobs", first, 2)).isEqualTo(OptionalLong.of(2));
    assertThat(counters.add("jobs", second, 3)).isEqualTo(OptionalLong.of(3));
    assertThat(counters.add("jobs", first, 1)).isEqualTo(OptionalLong.of(3));
    assertThat(counters.sum("jobs")).isEqualTo(6);

    node.system().exit(first, ExitReason.killed());

    assertThat(counters.sum("jobs")).isEqualTo(3);
    assertThat(counters.value("jobs", first)).isZero();
    assertThat(counters.value("jobs", second)).isEqualTo(3);
    assertThat(counters.add("jobs", first, 1)).isEmpty();
  }
}
