package io.roster.node.http.internal;

import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.roster.core.internal.budget.Backlog;
import io.roster.node.http.internal.HttpFailure.Code;
import java.io.IOException;
import java.util.Set;

/** A response of either port, which counts in the node's budget until the client has taken it. */
public final class ResponseBody {

  /**
   * A response that holds no more than this is never refused, so that a full node still answers
   * renewals and health checks. Its connection takes about as much.
   */
  private static final int SMALL_BYTES = 32 << 10;

  /** The admin port's routes that monitoring, {@code roster doctor} and the status page need. */
  private static final Set<String> DIAGNOSTICS =
      Set.of("/metrics", "/doctor", "/members", "/verdict", "/picture");

  /** A diagnostic response is refused only while the earlier ones of its route hold this much. */
  private static final int DIAGNOSTIC_BYTES = 1 << 20;

  /** The bytes, and the values that they were made from. */
  private static final int COPIES = 3;

  /** Blocks until the client has taken the response. */
  public interface Write {
    void run() throws IOException;
  }

  private ResponseBody() {}

  /** The heap that a response of this length holds while it is written. */
  public static long heapOf(byte[] body) {
    return (long) COPIES * body.length;
  }

  /**
   * Runs {@code write}, which holds {@code heapBytes}.
   *
   * @throws HttpFailure if they do not fit into the budget. Nothing has been written then
   */
  public static void send(Context context, Backlog backlog, long heapBytes, Write write)
      throws IOException {
    if (heapBytes <= SMALL_BYTES
        || (DIAGNOSTICS.contains(context.path()) && backlog.bytes() < DIAGNOSTIC_BYTES)) {
      backlog.add(heapBytes);
    } else if (!backlog.tryAdd(heapBytes)) {
      throw isRead(context)
          ? Code.OVERLOADED.because("the node has no room for the response")
          : Code.REPLY_UNUSABLE.because(
              "the request ran, but the node has no room for its response");
    }
    try {
      write.run();
    } finally {
      backlog.release(heapBytes);
    }
  }

  /** Whether the request has no effect. */
  public static boolean isRead(Context context) {
    return context.method().equals(HandlerType.GET) || context.method().equals(HandlerType.HEAD);
  }
}
