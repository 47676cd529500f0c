package io.roster.net.options;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A secret shared by both ends of a connection. It is used as an HMAC key and never sent. */
public final class Cookie {

  /** The secret of nodes and clients on loopback. It is public and gives no protection. */
  public static final String DEVELOPMENT = "roster-development-only";

  private static final String ALGORITHM = "HmacSHA256";

  private final SecretKeySpec key;

  private Cookie(byte[] secret) {
    key = new SecretKeySpec(secret, ALGORITHM);
  }

  /** Creates a cookie from text, which must not be blank. */
  public static Cookie of(String secret) {
    checkArgument(!secret.isBlank(), "expected a cookie, got: a blank one");
    return new Cookie(secret.getBytes(StandardCharsets.UTF_8));
  }

  /** Creates a cookie from a derived key. */
  public static Cookie of(byte[] key) {
    return new Cookie(key);
  }

  /** Returns the HMAC of {@code role} and the handshake messages {@code seen}. */
  public byte[] prove(String role, byte[]... seen) {
    try {
      var mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      mac.update(role.getBytes(StandardCharsets.UTF_8));
      for (byte[] part : seen) {
        // Digests have a fixed length, so the boundaries between messages are unambiguous.
        mac.update(MessageDigest.getInstance("SHA-256").digest(part));
      }
      return mac.doFinal();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("invariant: every JDK has HMAC-SHA256", e);
    }
  }

  /** Checks {@code proof} in constant time. */
  public boolean verifies(byte[] proof, String role, byte[]... seen) {
    return MessageDigest.isEqual(proof, prove(role, seen));
  }

  @Override
  public String toString() {
    return "Cookie[secret]";
  }
}
