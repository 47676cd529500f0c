package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.ProcessName;
import io.roster.core.server.Next;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.Restart;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.WorkerStart;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What remains of declared workers that have ended. */
@Timeout(180)
class EndedWorkersIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String ARGUMENT = "x".repeat(100_000);

  private final WorkerType<Integer, End, String> type =
      WorkerType.of("job", Job.class, String.class, (_, _) -> new Job())
          .withRestart(Restart.TEMPORARY);

  record End() {}

  static final class Job implements Worker<Integer, End> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(End end, Integer state) {
      return Next.stop(ExitReason.normal(), state);
    }
  }

  private static long bytesIn(Path folder) throws IOException {
    try (var files = Files.list(folder)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  @Test
  void ended_and_stopped_workers_leave_no_arguments_on_any_node(
      @TempDir Path one, @TempDir Path other) throws Exception {
    var first = NodeOptions.loopback("a").withStore("memory").withDataDirectory(one);
    try (var a = RosterNode.start(first, type);
        var b =
            RosterNode.start(
                NodeOptions.loopback("b", HostPort.of(a.gossipAddress()))
                    .withStore("memory")
                    .withDataDirectory(other),
                type)) {
      assertThat(a.awaitReady(TIMEOUT) && b.awaitReady(TIMEOUT)).isTrue();
      for (int i = 0; i < 10; i++) {
        var name = new ProcessName("job" + i);
        var _ = a.fleet().start(name, "job", ARGUMENT).orElseThrow();
        await().atMost(TIMEOUT).until(() -> b.fleet().isDesired(name));
        if (i % 2 == 0) {
          a.worker(type, name.value()).cast(new End(), TIMEOUT).orElseThrow();
        } else {
          b.fleet().stop(name);
        }
      }

      await()
          .atMost(TIMEOUT)
          .until(() -> a.fleet().workers().isEmpty() && b.fleet().workers().isEmpty());
    }

    assertThat(bytesIn(one) + bytesIn(other)).isLessThan(ARGUMENT.length());
    try (var a = RosterNode.start(first, type)) {
      assertThat(a.fleet().workers()).isEmpty();
      assertThat(a.fleet().start(new ProcessName("job0"), "job", ARGUMENT))
          .isInstanceOf(WorkerStart.Started.class);
    }
  }
}
