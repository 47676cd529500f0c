package io.roster.net.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ListenerQueueTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ListenerQueue queue =
      new ListenerQueue(
          "",
          "listener",
          Thread.ofPlatform().daemon().factory(),
          Duration.ofHours(1),
          Runnable::run);

  @Test
  void an_idle_thread_takes_the_next_call_and_exits_when_the_queue_closes() throws Exception {
    Thread first = threadOfCall();
    assertThat(
            Waits.poll(
                () -> first.getState() == Thread.State.TIMED_WAITING,
                Duration.ofMillis(1),
                TIMEOUT))
        .isTrue();
    assertThat(threadOfCall()).isSameAs(first);

    queue.closeNow();

    assertThat(first.join(TIMEOUT)).isTrue();
  }

  @Test
  void a_closed_queue_drops_the_waiting_calls_and_later_ones() throws Exception {
    Thread thread = threadOfCall();
    var calls = new ArrayList<String>();

    queue.execute(
        () -> {
          queue.execute(() -> calls.add("waiting"));
          queue.close();
          queue.execute(() -> calls.add("later"));
        });

    assertThat(thread.join(TIMEOUT)).isTrue();
    assertThat(calls).isEmpty();
  }

  private Thread threadOfCall() throws Exception {
    return CompletableFuture.supplyAsync(Thread::currentThread, queue)
        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }
}
