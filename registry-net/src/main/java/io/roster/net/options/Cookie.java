package io.roster.net.options;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A secret shared by both ends of a connection. It is used as an HMAC key and never sent. */
public final class Cookie {

  private static final String ALGORITHM = "HmacSHA256";

  private final SecretKeySpec key;
  private final Optional<Cookie> next;

  private Cookie(SecretKeySpec key, Optional<Cookie> next) {
    this.key = key;
    this.next = next;
  }

  /** Creates a cookie from text, which must not be blank. */
  public static Cookie of(String secret) {
    checkArgument(!secret.isBlank(), "expected a cookie, got: a blank one");
    return of(secret.getBytes(StandardCharsets.UTF_8));
  }

  /** Creates a cookie from a derived key. */
  public static Cookie of(byte[] key) {
    return new Cookie(new SecretKeySpec(key, ALGORITHM), Optional.empty());
  }

  /** A cookie that proves this secret, and also accepts proofs of {@code other}. */
  public Cookie or(Cookie other) {
    return new Cookie(key, Optional.of(next.map(it -> it.or(other)).orElse(other)));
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

  /**
   * Checks {@code proof} in constant time. Returns a cookie that proves the peer's secret, which
   * may be the only one that the peer knows. Empty if the proof is wrong.
   */
  public Optional<Cookie> verify(byte[] proof, String role, byte[]... seen) {
    return MessageDigest.isEqual(proof, prove(role, seen))
        ? Optional.of(this)
        : next.flatMap(it -> it.verify(proof, role, seen));
  }

  @Override
  public String toString() {
    return "Cookie[secret]";
  }
}
