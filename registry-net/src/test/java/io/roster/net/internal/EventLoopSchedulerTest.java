package io.roster.net.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutor;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EventLoopSchedulerTest {
  @Test
  void tasks_and_timers_are_dropped_after_shutdown() throws InterruptedException {
    var loop = new DefaultEventExecutor();
    var scheduler = new EventLoopScheduler(loop);
    var runs = new AtomicInteger();
    scheduler.execute(runs::incrementAndGet);
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();

    scheduler.execute(runs::incrementAndGet);
    var timer = scheduler.after(Duration.ZERO, runs::incrementAndGet);

    assertThat(timer.cancel()).isFalse();
    assertThat(runs).hasValue(1);
  }
}
