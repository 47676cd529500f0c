package io.roster.net.internal.mail;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.core.internal.process.Request;
import io.roster.core.server.ReplyTo;
import io.roster.net.wire.FailurePhrases;
import java.time.Duration;
import java.util.List;

/**
 * One attempt of a call that a worker applies once.
 *
 * @param caller a random id of the node or client
 * @param floor the caller's earlier calls to this worker are over, except for those in {@code open}
 * @param deadlineMillis by the caller's clock, since 1970
 * @param key empty if the caller has given none
 * @param replyTo follows the body, because the last handle in a message counts as its caller's
 * @param fingerprint of the body as its caller has it, since the worker's code may see fewer or
 *     more components. It is in the low half. The high half is that of the text from which the
 *     caller has read the body, if any. Zero without a key, and from release 7
 */
public record OnceCall(
    long caller,
    long number,
    long floor,
    List<Long> open,
    long deadlineMillis,
    boolean isRepeat,
    String key,
    Object body,
    ReplyTo<Object> replyTo,
    long fingerprint) {

  /** A call is not repeated for longer, whatever its timeout. */
  public static final Duration SPAN_MAX = Duration.ofDays(1);

  public static final int OPEN_MAX = 16;
  public static final int KEY_CHARS_MAX = 255;

  /** A client can send anything, and most of this is stored. */
  public OnceCall {
    checkArgument(
        open.size() <= OPEN_MAX && key.length() <= KEY_CHARS_MAX,
        "expected at most %s open calls and a key of at most %s characters",
        OPEN_MAX,
        KEY_CHARS_MAX);
  }

  /** Joins the halves of a {@link #fingerprint}. {@code text} is zero if there is none. */
  public static long fingerprint(long body, int text) {
    return body == 0 ? 0 : ((long) text << Integer.SIZE) | Integer.toUnsignedLong((int) body);
  }

  /** Two versions of an application can read the same text as different bodies. */
  public boolean hasSameRequestAs(long other) {
    long text = fingerprint >>> Integer.SIZE;
    return (int) fingerprint == (int) other || (text != 0 && text == other >>> Integer.SIZE);
  }

  /** Takes the place of a reply. Unlike an exit of the worker's process, it ends the repeats. */
  public record Failed(boolean hasRun, String detail, boolean isKeyReused)
      implements Request.FailureReply {
    public static final String ALIAS = "OnceFailure";

    public Failed {
      isKeyReused |= !hasRun && detail.equals(FailurePhrases.REUSED_KEY);
    }

    public Failed(boolean hasRun, String detail) {
      this(hasRun, detail, false);
    }
  }
}
