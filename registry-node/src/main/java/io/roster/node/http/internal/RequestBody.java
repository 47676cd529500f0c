package io.roster.node.http.internal;

import com.google.common.base.CharMatcher;
import com.google.common.base.Throwables;
import com.google.common.io.ByteStreams;
import io.javalin.http.Context;
import io.roster.core.internal.budget.Backlog;
import io.roster.net.internal.input.UserText;
import io.roster.node.http.internal.HttpFailure.Code;
import java.io.IOException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/** The body of a request to either port. It counts in the node's budget until it is closed. */
public final class RequestBody implements AutoCloseable {

  public static final int BYTES_MAX = 1 << 20;
  private static final int STALLED = 408;
  private static final int DISCARDED_MAX = 8 * BYTES_MAX;

  /** The bytes, their text, the message and its encoding. */
  private static final int COPIES = 4;

  /** A parsed value takes far more heap than its text. */
  private static final int VALUE_BYTES = 100;

  private static final CharMatcher BEFORE_VALUE = CharMatcher.anyOf(",[{");

  private final Supplier<Backlog> backlogs;
  private Runnable release = () -> {};

  public RequestBody(Supplier<Backlog> backlogs) {
    this.backlogs = backlogs;
  }

  /** Refuses even a request without a body while unread responses fill its share. */
  void requireRoom() {
    count(1);
  }

  /** Reads UTF-8. */
  public String read(Context context) {
    return read(context, bytes -> UserText.decode(bytes, "the body"));
  }

  /** Throws an {@link HttpFailure} if the body is bad, or the node has no room to parse it. */
  public String read(Context context, Function<byte[], String> decode) {
    long length = context.req().getContentLengthLong();
    if (!isPresent(context)) {
      return "";
    }
    requireAllowed(length);
    int expected = length < 0 ? BYTES_MAX + 1 : (int) length;
    count(expected);
    try {
      byte[] bytes = context.req().getInputStream().readNBytes(expected);
      requireAllowed(bytes.length);
      String text = PortRequest.valid(() -> decode.apply(bytes));
      count((long) COPIES * bytes.length + (long) VALUE_BYTES * BEFORE_VALUE.countIn(text));
      return text;
    } catch (IOException e) {
      HttpFailure failure = Code.BAD_REQUEST.expected("a whole body", e);
      throw Throwables.getRootCause(e) instanceof TimeoutException
          ? failure.withStatus(STALLED)
          : failure;
    }
  }

  private static boolean isPresent(Context context) {
    return context.req().getContentLengthLong() > 0 || context.header("Transfer-Encoding") != null;
  }

  /**
   * Ends the body of a refused request. Many clients read no response until they have sent it all,
   * and Jetty closes a connection with an unread body without saying so.
   */
  public static void discard(Context context, HttpFailure failure) {
    if (!isPresent(context)) {
      return;
    }
    boolean hasToken = failure.code != Code.UNAUTHORIZED && failure.code != Code.TLS_REQUIRED;
    if (hasToken
        && failure.status != STALLED
        && context.header("Expect") == null
        && context.req().getContentLengthLong() <= DISCARDED_MAX) {
      try {
        if (ByteStreams.exhaust(ByteStreams.limit(context.req().getInputStream(), DISCARDED_MAX))
            < DISCARDED_MAX) {
          return;
        }
      } catch (IOException _) {
        // The client may still read the response.
      }
    }
    context.header("Connection", "close");
  }

  private static void requireAllowed(long length) {
    if (length > BYTES_MAX) {
      throw Code.TOO_LARGE.expected("a body of at most " + BYTES_MAX + " bytes", "more");
    }
  }

  /** Replaces the earlier estimate. */
  private void count(long bytes) {
    close();
    Backlog backlog = backlogs.get();
    if (!backlog.tryAdd(bytes)) {
      throw Code.OVERLOADED.because("the node has no room for the request");
    }
    release = () -> backlog.release(bytes);
  }

  @Override
  public void close() {
    release.run();
    release = () -> {};
  }
}
