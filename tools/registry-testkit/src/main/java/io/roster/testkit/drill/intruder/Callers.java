package io.roster.testkit.drill.intruder;

import io.roster.core.server.CallResult;
import io.roster.testkit.drill.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Calls a process on every node until it is closed, and counts the calls that fail. */
final class Callers implements AutoCloseable {

  private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(5);

  /** Calls the process on a node, which should reply with the same number. */
  interface Echo {
    CallResult<Long> call(String node, long number);
  }

  private final Echo echo;
  private final Consumer<String> progress;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicLong made = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private volatile boolean closed;

  private Callers(Echo echo, Consumer<String> progress) {
    this.echo = echo;
    this.progress = progress;
  }

  /** Counts from when every node has replied: a node is ready before its process has a name. */
  static Callers start(Echo echo, List<String> nodes, Consumer<String> progress)
      throws InterruptedException {
    var callers = new Callers(echo, progress);
    for (var node : nodes) {
      callers.awaitReply(node);
    }
    for (var node : nodes) {
      callers.threads.add(
          Thread.ofPlatform().daemon().name("caller-" + node).start(() -> callers.run(node)));
    }
    return callers;
  }

  private void awaitReply(String node) throws InterruptedException {
    if (!Poll.everyMillis(100).until(READY_TIMEOUT, () -> isEcho(echo.call(node, 0), 0))) {
      throw new IllegalStateException(
          "expected a reply from node %s within %d s, got: %s"
              .formatted(node, READY_TIMEOUT.toSeconds(), echo.call(node, 0)));
    }
  }

  private void run(String node) {
    boolean failing = false;
    for (long number = 1; !closed; number++) {
      var reply = echo.call(node, number);
      made.incrementAndGet();
      if (isEcho(reply, number)) {
        failing = false;
      } else {
        failed.incrementAndGet();
        if (!failing) {
          progress.accept("calls to node " + node + " begin to fail: " + reply);
        }
        failing = true;
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private static boolean isEcho(CallResult<Long> reply, long number) {
    return reply.equals(new CallResult.Replied<>(number));
  }

  /** Waits for the calls in progress, so that they count too. */
  IntruderVerdict.Calls finish() throws InterruptedException {
    close();
    for (var thread : threads) {
      thread.join();
    }
    return new IntruderVerdict.Calls(made.get(), failed.get());
  }

  @Override
  public void close() {
    closed = true;
  }
}
