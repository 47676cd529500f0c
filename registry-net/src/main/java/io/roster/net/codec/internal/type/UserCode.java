package io.roster.net.codec.internal.type;

import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;

/** Reports a failure of an accessor, a constructor or a conversion. */
public final class UserCode {

  private UserCode() {}

  public static CodecException failure(String what, Kind kind, Throwable cause) {
    // A JVM error such as OutOfMemoryError does not mean that the message is invalid.
    if (cause instanceof VirtualMachineError error && !(cause instanceof StackOverflowError)) {
      throw error;
    }
    return new CodecException(kind, what + " failed: " + cause, cause);
  }
}
