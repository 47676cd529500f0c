package io.roster.net.membership.wire;

import com.google.protobuf.ByteString;
import java.util.HexFormat;

/** A command for a node's keyring. Only INSTALL has a secret; {@link #toString} hides it. */
public record KeyOrder(Verb verb, int keyId, ByteString secret) {
  public enum Verb {
    LIST,
    INSTALL,
    USE,
    REMOVE
  }

  public static KeyOrder of(Verb verb, int keyId) {
    return new KeyOrder(verb, keyId, ByteString.EMPTY);
  }

  @Override
  public String toString() {
    return "KeyOrder[" + verb + " " + HexFormat.of().toHexDigits(keyId) + "]";
  }
}
