package io.roster.node.names.wire;

/** Thrown for bytes that are not a valid name message or store record. */
public final class MalformedNamesException extends Exception {
  private static final long serialVersionUID = 1L;

  MalformedNamesException(String expected, Exception cause) {
    super("expected " + expected + ", got: " + cause.getMessage(), cause);
  }

  static IllegalArgumentException unknownKind() {
    return new IllegalArgumentException("an unknown kind");
  }
}
