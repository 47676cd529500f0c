package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerType;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class WorkerTestingIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  record Increment(ReplyTo<Long> replyTo) {}

  static final class Counter implements GenServer<Long, Increment> {
    @Override
    public Init<Long> init(ProcessContext self) {
      return Init.ok(0L);
    }

    @Override
    public Next<Long> handle(Increment message, Long count) {
      message.replyTo().reply(count + 1);
      return Next.proceed(count + 1);
    }
  }

  static final class CounterModule implements RosterModule {
    @Override
    public String name() {
      return "counter";
    }

    @Override
    public void install(ModuleContext context) {
      context.worker(
          WorkerType.of("counter", Counter.class, String.class, (_, _) -> new Counter()));
    }
  }

  // @start region=test
  @RegisterExtension final TestCluster cluster = new TestCluster(3, new CounterModule());

  @Test
  void a_counter_survives_a_leave_and_a_crash() {
    cluster.startWorker("orders", "counter", "");
    assertThat(increment()).isEqualTo(1);

    cluster.leave(cluster.nodeOf("orders"));
    assertThat(increment()).isEqualTo(2);

    cluster.crash(cluster.nodeOf("orders"));
    assertThat(increment()).isEqualTo(3);
    assertThat(cluster.nodes()).containsExactly(cluster.nodeOf("orders"));
  }

  long increment() {
    return cluster.<Increment>ref("orders").call(Increment::new, TIMEOUT).orElseThrow();
  }
  // @end
}
