package io.roster.net.internal.lease;

import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits a client's unanswered changes of names, and sends the others later, in order. So its
 * renewals wait behind no more than this, on its connection and between the nodes. Thread-safe.
 */
public final class ChangeWindow {
  private static final int WINDOW_BYTES = 256 << 10;

  /** The least that a request counts, which allows 1,024 at a time. */
  private static final int REQUEST_BYTES = 256;

  private static final int WAITING_BYTES_MAX = 64 << 20;

  private final ArrayDeque<Request> waiting = new ArrayDeque<>();
  private int waitingBytes;
  private int sentBytes;

  /** Only one thread sends what has waited, which keeps the order and the stack flat. */
  private boolean isDraining;

  private record Request(
      int bytes,
      Supplier<CompletableFuture<RegistryReply>> send,
      CompletableFuture<RegistryReply> reply) {}

  /**
   * The result of {@code send} must complete normally. A release is never refused, and their number
   * is that of the threads that wait for them.
   */
  public CompletableFuture<RegistryReply> submit(
      int bytes, boolean isRelease, Supplier<CompletableFuture<RegistryReply>> send) {
    var request = new Request(Math.max(bytes, REQUEST_BYTES), send, new CompletableFuture<>());
    synchronized (this) {
      if (!isRelease && waitingBytes >= WAITING_BYTES_MAX) {
        return CompletableFuture.completedFuture(
            new Failed(
                Problem.FULL,
                "the limit of %d MiB of unsent requests of a client is reached"
                    .formatted(WAITING_BYTES_MAX >> 20)));
      }
      if (isDraining || sentBytes >= WINDOW_BYTES) {
        waiting.add(request);
        waitingBytes += request.bytes;
        return request.reply;
      }
      sentBytes += request.bytes;
    }
    send(request);
    return request.reply;
  }

  private void send(Request request) {
    var unused =
        request
            .send
            .get()
            .thenAccept(
                reply -> {
                  if (startsDraining(request)) {
                    for (Request next = poll(); next != null; next = poll()) {
                      send(next);
                    }
                  }
                  request.reply.complete(reply);
                });
  }

  private synchronized boolean startsDraining(Request answered) {
    sentBytes -= answered.bytes;
    boolean starts = !isDraining && !waiting.isEmpty();
    isDraining |= starts;
    return starts;
  }

  private synchronized @Nullable Request poll() {
    Request next = sentBytes < WINDOW_BYTES ? waiting.poll() : null;
    isDraining = next != null;
    if (next != null) {
      waitingBytes -= next.bytes;
      sentBytes += next.bytes;
    }
    return next;
  }
}
