package io.roster.net.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class DiskTaskTest {
  @Test
  void a_blocked_disk_delays_one_caller_and_keeps_one_run_waiting() throws Exception {
    var begun = new Semaphore(0);
    var disk = new CompletableFuture<Boolean>();
    var task =
        new DiskTask(
            "test",
            () -> {
              begun.release();
              var _ = disk.join();
            });
    task.runWithin(Duration.ofMillis(1));
    begun.acquire();

    for (int i = 0; i < 100; i++) {
      task.runWithin(Duration.ofDays(1));
    }
    Future<?> last = task.start();
    disk.complete(true);
    last.get();

    assertThat(begun.availablePermits()).isEqualTo(1);
    task.runWithin(Duration.ofDays(1));
    assertThat(begun.availablePermits()).isEqualTo(2);
  }
}
