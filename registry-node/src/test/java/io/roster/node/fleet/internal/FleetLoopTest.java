package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class FleetLoopTest {

  @Test
  void a_step_that_fails_with_an_error_is_repeated() throws InterruptedException {
    var steps = new CountDownLatch(2);
    try (var loop = new FleetLoop(new NodeName("a"))) {
      loop.repeat(() -> fail(steps));

      assertThat(steps.await(30, TimeUnit.SECONDS)).isTrue();
    }
  }

  private static Duration fail(CountDownLatch steps) {
    steps.countDown();
    throw new NoClassDefFoundError("a class that is missing");
  }
}
