package io.roster.net.transport.internal.netty;

import static io.roster.net.transport.internal.netty.DialQueue.RUNNING_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DialQueueTest {

  private static final InetSocketAddress NODE = InetSocketAddress.createUnresolved("a", 1);

  private final DialQueue queue = new DialQueue();
  private final List<Integer> started = new ArrayList<>();
  private final List<Runnable> dials =
      IntStream.range(0, 2 * RUNNING_MAX).<Runnable>mapToObj(i -> () -> started.add(i)).toList();

  @Test
  void each_turn_that_ends_starts_the_oldest_dial_that_still_waits() {
    dials.forEach(dial -> queue.add(NODE, dial));
    queue.remove(NODE, dials.get(RUNNING_MAX));
    assertThat(started).hasSize(RUNNING_MAX);

    queue.remove(NODE, dials.get(1));
    queue.remove(NODE, dials.get(1));

    assertThat(started).hasSize(RUNNING_MAX + 1).endsWith(RUNNING_MAX + 1);
  }

  @Test
  void a_silent_node_delays_no_dial_to_another() {
    dials.forEach(dial -> queue.add(NODE, dial));

    queue.add(InetSocketAddress.createUnresolved("b", 1), () -> started.add(-1));

    assertThat(started).endsWith(-1);
  }
}
