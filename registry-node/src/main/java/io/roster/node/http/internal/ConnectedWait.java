package io.roster.node.http.internal;

import io.javalin.http.Context;
import io.roster.node.http.internal.HttpFailure.Code;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.util.BufferUtil;

/**
 * Waits for a result only while the request's connection lasts.
 *
 * <p>Jetty does not read a connection while its request runs, so it would not see the end.
 */
final class ConnectedWait {
  private static final long CHECK_MILLIS = 100;

  private ConnectedWait() {}

  /** Cancels {@code result} if the client has gone. The request's body must have been read. */
  static <T> T await(Context context, CompletableFuture<T> result) throws InterruptedException {
    try {
      while (true) {
        try {
          return result.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
          if (hasEnded(context) && result.cancel(false)) {
            throw Code.UNKNOWN.because("the wait has ended with its connection");
          }
        }
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("invariant: every request has a reply", e);
    } finally {
      result.cancel(false);
    }
  }

  private static boolean hasEnded(Context context) {
    try {
      int bytes = HttpSocket.endPoint(context).fill(BufferUtil.allocate(512));
      if (bytes > 0) {
        // That was part of a pipelined request, which the client repeats after a close.
        context.header("Connection", "close");
      }
      return bytes < 0;
    } catch (IOException e) {
      return true;
    }
  }
}
