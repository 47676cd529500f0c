package io.roster.core.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.process.PendingStart;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.StartOptions;
import io.roster.core.process.StartResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Processes that are killed in {@code init} and whose code swallows the interrupt. */
@Timeout(60)
class InitTimeoutTest {

  /** Each start is a race between the end of {@code init} and the end of the process. */
  private static final int STARTS = 300;

  @RegisterExtension final LocalNode node = new LocalNode();

  private final Probe<Boolean> inInit = new Probe<>();

  /** Returns from {@code init} as if nothing had happened when it is interrupted. */
  private final class Deaf implements GenServer<String, String> {

    @Override
    public Init<String> init(ProcessContext self) {
      inInit.put(true);
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException _) {
        // Swallow the interrupt deliberately.
      }
      return Init.ok("runs");
    }

    @Override
    public Next<String> handle(String message, String state) {
      return Next.proceed(state);
    }
  }

  @Test
  void a_start_that_exceeds_its_timeout_has_timed_out() {
    Duration limit = Duration.ofMillis(1);
    StartOptions options = StartOptions.named("deaf").withInitTimeout(limit);

    for (int i = 0; i < STARTS; i++) {
      assertThat(node.system().tryStart(new Deaf(), options))
          .as("start %s", i)
          .isEqualTo(new StartResult.TimedOut<>(limit));
    }
  }

  @Test
  void a_server_that_is_killed_in_its_init_has_failed_to_start() {
    for (int i = 0; i < STARTS; i++) {
      PendingStart<ServerRef<String>> start = new Deaf().begin(node.system(), StartOptions.DEFAULT);
      inInit.next();

      node.system().exit(start.pid(), ExitReason.killed());

      assertThat(start.await())
          .as("start %s", i)
          .isEqualTo(new StartResult.Failed<>(ExitReason.killed()));
    }
  }
}
