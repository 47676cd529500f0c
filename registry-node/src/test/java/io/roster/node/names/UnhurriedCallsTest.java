package io.roster.node.names;

import static io.roster.node.names.CallOrder.BACKLOG_MAX;
import static io.roster.node.names.CallOrder.UNHURRIED_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class UnhurriedCallsTest {

  @Test
  void the_backlog_is_limited_and_each_call_starts_once() {
    try (var system = ProcessSystem.builder(new NodeId(new NodeName("a"), 1)).build()) {
      var order = new CallOrder(system, Runnable::run);
      List<CompletableFuture<Boolean>> started = new ArrayList<>();
      int count = UNHURRIED_MAX + BACKLOG_MAX + 1;
      for (int i = 0; i < count; i++) {
        order.submitUnhurried(
            new ProcessName("n" + i),
            () -> {
              started.add(new CompletableFuture<>());
              return started.getLast();
            });
      }
      assertThat(started).hasSize(UNHURRIED_MAX + 1);

      for (int i = 0; i < started.size(); i++) {
        started.get(i).complete(true);
      }

      assertThat(started).hasSize(count);
    }
  }
}
