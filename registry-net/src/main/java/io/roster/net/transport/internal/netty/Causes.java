package io.roster.net.transport.internal.netty;

import io.netty.handler.codec.DecoderException;
import org.jspecify.annotations.Nullable;

/** Describes Netty's exceptions. */
final class Causes {

  private Causes() {}

  static String text(@Nullable Throwable cause) {
    if (cause == null) {
      return "unknown";
    }
    var inner = unwrap(cause);
    String message = inner.getMessage();
    return message == null ? inner.getClass().getSimpleName() : message;
  }

  /** Removes the {@link DecoderException} that Netty wraps around a decoder's failure. */
  static Throwable unwrap(Throwable cause) {
    Throwable inner = cause.getCause();
    return cause.getClass() == DecoderException.class && inner != null ? unwrap(inner) : cause;
  }
}
