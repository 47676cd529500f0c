package io.roster.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.Agent;
import java.time.Duration;
import java.util.Set;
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
            OrderlyStop.stopRoots(system, TIMEOUT, Set.of());
            return value;
          },
          TIMEOUT);

      assertThat(system.processes()).containsExactly(caller.ref().pid().orElseThrow());
      assertThat(system.isAlive(other)).isFalse();
    }
  }
}
