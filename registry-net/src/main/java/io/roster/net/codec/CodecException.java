package io.roster.net.codec;

/** A message cannot be encoded or decoded. */
public final class CodecException extends Exception {

  private static final long serialVersionUID = 1;

  private final Kind kind;

  public CodecException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public CodecException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  public enum Kind {
    /** The type or alias is not registered on this node. */
    UNKNOWN_TYPE,
    /** The value has no encoding, for example null. */
    NOT_ENCODABLE,
    /** The bytes do not match the type. */
    MALFORMED,
    /** Too deep, too many elements or too many bytes. */
    LIMIT
  }
}
