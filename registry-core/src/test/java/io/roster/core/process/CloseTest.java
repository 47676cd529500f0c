package io.roster.core.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CloseTest {

  @RepeatedTest(20)
  void a_process_that_is_spawned_during_a_close_does_not_survive_it() throws Exception {
    ProcessSystem system = ProcessSystem.local("a");
    var hasSpawned = new CountDownLatch(1);
    var spawner = new FutureTask<>(() -> spawnUntilRefused(system, hasSpawned));
    Thread.ofPlatform().start(spawner);
    hasSpawned.await();

    system.close();

    assertThat(spawner.get()).hasMessageContaining("already closed");
    assertThat(system.processes()).isEmpty();
  }

  private static Exception spawnUntilRefused(ProcessSystem system, CountDownLatch hasSpawned) {
    try {
      Pid last = system.spawn(ProcessContext::receive);
      hasSpawned.countDown();
      while (true) {
        Pid next = system.spawn(ProcessContext::receive);
        system.exit(last, ExitReason.killed());
        last = next;
      }
    } catch (IllegalStateException e) {
      return e;
    }
  }
}
