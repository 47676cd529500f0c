package io.roster.bench.local;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import java.util.concurrent.CountDownLatch;

/** Counts down a latch when it has received all messages of a round. */
final class Subscriber implements GenServer<Integer, String> {

  private final int messages;
  private volatile CountDownLatch received = new CountDownLatch(0);

  Subscriber(int messages) {
    this.messages = messages;
  }

  void expect(CountDownLatch received) {
    this.received = received;
  }

  @Override
  public Init<Integer> init(ProcessContext self) {
    return Init.ok(0);
  }

  @Override
  public Next<Integer> handle(String message, Integer count) {
    if (count + 1 < messages) {
      return Next.proceed(count + 1);
    }
    received.countDown();
    return Next.proceed(0);
  }
}
