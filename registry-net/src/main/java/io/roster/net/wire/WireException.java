package io.roster.net.wire;

/** The bytes are not a valid message. */
public final class WireException extends Exception {

  private static final long serialVersionUID = 1;

  public WireException(String message) {
    super(message);
  }

  public WireException(String message, Throwable cause) {
    super(message, cause);
  }

  public static WireException expected(String what, Exception cause) {
    return new WireException("expected " + what + ", got: " + cause.getMessage(), cause);
  }
}
