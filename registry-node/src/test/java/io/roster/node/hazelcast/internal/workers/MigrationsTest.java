package io.roster.node.hazelcast.internal.workers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.OperationTimeoutException;
import io.roster.core.time.Ticker;
import io.roster.node.LogLines;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MigrationsTest {

  private final Migrations migrations = new Migrations(Ticker.SYSTEM);

  @Test
  void a_timeout_of_a_member_that_is_no_longer_used_is_not_logged() throws Exception {
    assertThat(logOfTimeoutAfter(() -> migrations.use(null))).isEmpty();
  }

  @Test
  void a_timeout_of_the_member_in_use_is_logged() throws Exception {
    assertThat(logOfTimeoutAfter(() -> {}))
        .containsExactly("WARN cannot listen to the migrations of this Hazelcast member");
  }

  /** Runs {@code meanwhile} while the member adds a listener. */
  private List<String> logOfTimeoutAfter(Runnable meanwhile) throws Exception {
    var waiting = new CompletableFuture<Thread>();
    var member =
        Reflection.newProxy(
            HazelcastInstance.class,
            (_, method, _) -> {
              if (!method.getName().equals("getPartitionService")) {
                return null;
              }
              meanwhile.run();
              waiting.complete(Thread.currentThread());
              throw new OperationTimeoutException("no reply");
            });
    try (var log = new LogLines(Migrations.class)) {
      migrations.use(member);
      waiting.get().join();
      return log.all();
    }
  }
}
