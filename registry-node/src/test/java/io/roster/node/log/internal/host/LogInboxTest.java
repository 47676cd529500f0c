package io.roster.node.log.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogInboxTest {
  @Test
  void a_blocked_thread_collects_16_mib_and_gets_more_once_it_runs() {
    var tasks = new ArrayList<Runnable>();
    var inbox = new LogInbox(tasks::add);

    IntStream.range(0, 40).forEach(_ -> inbox.offer(1 << 20, () -> {}));
    assertThat(tasks).hasSize(15);

    tasks.getFirst().run();
    inbox.offer(1 << 20, () -> {});
    assertThat(tasks).hasSize(16);
  }
}
