package io.roster.net.internal.entry;

import io.roster.core.internal.carrier.ContextLoader;
import io.roster.core.server.CallFailure;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Result;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/**
 * Finds stored workers for the clients of a node. Thread-safe and non-blocking: each search waits
 * for the store on a virtual thread of its own.
 */
final class ClientSearches {
  static final int WAITING_MAX = 1024;

  private final NameResolver names;
  private final ThreadFactory threads;
  private final Semaphore waiting = new Semaphore(WAITING_MAX);

  ClientSearches(NameResolver names, String threadName) {
    this.names = names;
    this.threads = ContextLoader.current().threads(Thread.ofVirtual().name(threadName).factory());
  }

  void start(Operation.Find search, Consumer<Result> respond) {
    if (waiting.tryAcquire()) {
      threads.newThread(() -> respond.accept(run(search))).start();
    } else {
      respond.accept(
          new Result.Failure(
              new CallFailure.NotSent(WAITING_MAX + " searches already wait for the store")));
    }
  }

  private Result run(Operation.Find search) {
    try {
      return new Result.Found(names.find(search));
    } catch (IllegalArgumentException e) {
      return new Result.Failure(new CallFailure.NotEncodable(String.valueOf(e.getMessage())));
    } catch (RuntimeException e) {
      return new Result.Failure(new CallFailure.NotSent(String.valueOf(e.getMessage())));
    } finally {
      waiting.release();
    }
  }
}
