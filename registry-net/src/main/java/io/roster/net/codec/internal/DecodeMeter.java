package io.roster.net.codec.internal;

import io.roster.net.codec.CodecException;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds up the heap that the objects of a message take while it is decoded, and can stop the
 * decoding. Two bytes can become a record, so the encoded size says little. It is bound to the
 * thread, because an application's codec may decode a part with a reader of its own.
 */
public final class DecodeMeter {
  /** Readers report in steps of this size, so a small message never looks for a meter. */
  static final int STEP_BYTES = 32 << 10;

  private static final ThreadLocal<@Nullable DecodeMeter> CURRENT = new ThreadLocal<>();

  private final LongPredicate allows;
  private long bytes;
  private boolean hasStopped;

  /** Decodes one message. */
  public interface Decoding {
    Object run() throws CodecException;
  }

  /** {@code allows} gets the bytes so far, after each step. */
  public DecodeMeter(LongPredicate allows) {
    this.allows = allows;
  }

  public Object measure(Decoding decoding) throws CodecException {
    DecodeMeter outer = CURRENT.get();
    CURRENT.set(this);
    try {
      return decoding.run();
    } finally {
      CURRENT.set(outer);
    }
  }

  /** Without the contents of texts and arrays, which take about their encoded size. */
  public long bytes() {
    return bytes;
  }

  public boolean hasStopped() {
    return hasStopped;
  }

  static void add(long step) throws CodecException {
    DecodeMeter meter = CURRENT.get();
    if (meter != null) {
      meter.bytes += step;
      meter.hasStopped = meter.hasStopped || !meter.allows.test(meter.bytes);
      if (meter.hasStopped) {
        throw new CodecException(CodecException.Kind.LIMIT, "no room for the decoded message");
      }
    }
  }
}
