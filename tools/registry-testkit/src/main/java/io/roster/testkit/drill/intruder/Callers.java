package io.roster.testkit.drill.intruder;

import io.roster.core.server.CallResult;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.testkit.agent.AgentEchoServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A client that calls a process on every node until it is closed. */
final class Callers implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration READY_POLL = Duration.ofMillis(500);
  private static final Duration PAUSE = Duration.ofMillis(5);

  private final RosterClient client;
  private final AtomicLong made = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private volatile boolean closed;

  private Callers(RosterClient client) {
    this.client = client;
  }

  static Callers start(RosterClient client, List<String> nodes) {
    var callers = new Callers(client);
    for (var node : nodes) {
      var to = ClientTarget.global(AgentEchoServer.nameOn(node));
      Thread.ofPlatform().daemon().name("caller-" + node).start(() -> callers.run(to));
    }
    return callers;
  }

  private void run(ClientTarget to) {
    for (long number = 0; !closed; number++) {
      long sent = number;
      var reply = client.<Long>call(to, replyTo -> new AgentEchoServer.Ask(sent, replyTo), TIMEOUT);
      made.incrementAndGet();
      if (!reply.equals(new CallResult.Replied<>(sent))) {
        failed.incrementAndGet();
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  /** Waits until all calls succeed. Earlier calls are not counted. */
  void awaitReplies() throws InterruptedException {
    long deadline = System.nanoTime() + READY_TIMEOUT.toNanos();
    while (made.get() == 0 || failed.getAndSet(0) > 0) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException(
            "expected replies within " + READY_TIMEOUT.toSeconds() + " s, got: failures");
      }
      made.set(0);
      Thread.sleep(READY_POLL);
    }
  }

  IntruderVerdict.Calls calls() {
    return new IntruderVerdict.Calls(made.get(), failed.get());
  }

  @Override
  public void close() {
    closed = true;
    client.close();
  }
}
