package io.roster.net.internal.mail;

/** An encoded message with the alias of its type. Its bytes are never changed. */
@SuppressWarnings("ArrayRecordComponent") // the codec has no other type for bytes
public record Packed(String type, byte[] value) {

  public int bytes() {
    return type.length() + value.length;
  }
}
