package io.roster.node.log.internal.host;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the messages that wait for a thread. It drops the rest, which their senders repeat. */
final class LogInbox {
  static final int BYTES_MAX = 16 << 20;
  private static final int BYTES_PER_MESSAGE = 512;

  private final Executor thread;
  private final AtomicLong waitingBytes = new AtomicLong();

  LogInbox(Executor thread) {
    this.thread = thread;
  }

  void offer(long bytes, Runnable delivery) {
    long weight = bytes + BYTES_PER_MESSAGE;
    if (waitingBytes.addAndGet(weight) > BYTES_MAX) {
      waitingBytes.addAndGet(-weight);
      return;
    }
    thread.execute(
        () -> {
          waitingBytes.addAndGet(-weight);
          delivery.run();
        });
  }
}
