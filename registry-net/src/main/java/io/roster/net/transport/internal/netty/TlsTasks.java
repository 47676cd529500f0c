package io.roster.net.transport.internal.netty;

import io.netty.channel.Channel;
import java.util.Comparator;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Computes TLS handshakes on one thread, so that unauthenticated peers cannot occupy the event
 * loops. Each pending handshake has at most one step in the queue. Thread-safe.
 *
 * <p>The oldest connection goes first. In the order of arrival, the last step of each handshake
 * would wait behind the first steps of all others, and in a burst all would time out.
 */
final class TlsTasks {
  private final AtomicLong connections = new AtomicLong();
  private final Executor thread =
      new ThreadPoolExecutor(
          0,
          1,
          10,
          TimeUnit.SECONDS,
          new PriorityBlockingQueue<>(1, Comparator.comparingLong(it -> ((Step) it).connection)),
          Connector.threads("tls", "links"));

  private record Step(long connection, Channel channel, Runnable work) implements Runnable {
    @Override
    public void run() {
      if (channel.isOpen()) {
        work.run();
      }
    }
  }

  /** The executor of a new connection. It drops the steps that remain when that closes. */
  Executor of(Channel channel) {
    long connection = connections.incrementAndGet();
    return work -> thread.execute(new Step(connection, channel, work));
  }
}
