package io.roster.net.membership.internal.udp;

import io.roster.core.identity.NodeName;
import io.roster.core.internal.carrier.ContextLoader;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.Membership;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls one listener in event order on its own thread, so that it can delay nothing else. It is a
 * platform thread because busy user code can starve virtual ones. The thread exits when idle.
 *
 * <p>The queue of a listener that never returns grows with each change of the members.
 */
final class Subscription {
  private static final Logger LOG = LoggerFactory.getLogger(Subscription.class);
  private static final int LARGE_BACKLOG = 10_000;

  private final Membership.Listener listener;
  private final ThreadPoolExecutor thread;

  Subscription(NodeName node, ContextLoader loader, Membership.Listener listener) {
    this.listener = listener;
    var factory =
        loader.threads(Thread.ofPlatform().daemon().name("member-events@" + node).factory());
    thread =
        new ThreadPoolExecutor(0, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), factory);
    thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
  }

  void send(MemberEvent event) {
    int backlog = thread.getQueue().size() + 1;
    if (backlog % LARGE_BACKLOG == 0) {
      LOG.warn("a backlog of {} events waits for a slow member listener", backlog);
    }
    thread.execute(
        () -> {
          try {
            listener.on(event);
          } catch (Throwable e) {
            LOG.error("a membership listener failed on {}", event, e);
          }
        });
  }

  /** Drops the queued events and interrupts the listener. */
  void close() {
    thread.shutdownNow();
  }
}
