package io.roster.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.ExitWatch;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.Agent;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class OrderlyStopTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  void the_calling_process_is_not_stopped() {
    try (var system = ProcessSystem.local("a")) {
      Agent.Handle<Integer> caller = system.start(Agent.of(() -> 1));
      Pid other = system.start(Agent.of(() -> 2)).ref().pid().orElseThrow();

      caller.update(
          value -> {
            OrderlyStop.stopRoots(system, TIMEOUT, _ -> false);
            return value;
          },
          TIMEOUT);

      assertThat(system.processes()).containsExactly(caller.ref().pid().orElseThrow());
      assertThat(system.isAlive(other)).isFalse();
    }
  }

  @Test
  void a_busy_server_does_not_keep_the_older_ones_from_stopping() {
    var mayEnd = new CompletableFuture<Integer>();
    try (var system = ProcessSystem.local("a")) {
      List<ExitWatch> older =
          Stream.generate(() -> system.start(Agent.of(() -> 1)).ref().pid().orElseThrow())
              .limit(10)
              .map(system::watchExit)
              .toList();
      Agent.Handle<Integer> busy = system.start(Agent.of(() -> 2));
      var entered = new CompletableFuture<Integer>();
      busy.cast(
          value -> {
            entered.complete(value);
            return mayEnd.join();
          });
      entered.join();

      OrderlyStop.stopRoots(system, Duration.ofMillis(10), _ -> false);

      assertThat(older)
          .allSatisfy(
              exit ->
                  assertThat(exit.await(TIMEOUT)).containsInstanceOf(ExitReason.NodeLeaving.class));
      mayEnd.complete(0);
    }
  }
}
