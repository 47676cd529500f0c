package io.roster.node.config;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.hash.Hashing;
import io.roster.net.options.Cookie;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A shared secret. {@link #toString} hides it, to keep it out of logs and error messages. */
public record Secret(String text) {

  /** The minimum length outside loopback. */
  public static final int CHARACTERS_MIN = 16;

  /** The default on loopback. It is public and gives no protection. */
  public static final Secret DEVELOPMENT = new Secret(Cookie.DEVELOPMENT);

  public Secret {
    checkArgument(!text.isEmpty(), "expected a secret, got: nothing");
  }

  public boolean isDevelopment() {
    return equals(DEVELOPMENT);
  }

  /** Derives a key of up to 32 bytes: the HMAC-SHA-256 of {@code purpose} under this secret. */
  public byte[] keyFor(String purpose, int bytes) {
    var hmac = Hashing.hmacSha256(text.getBytes(StandardCharsets.UTF_8));
    return Arrays.copyOf(hmac.hashString(purpose, StandardCharsets.UTF_8).asBytes(), bytes);
  }

  @Override
  public String toString() {
    return isDevelopment() ? "secret(development)" : "secret(set)";
  }
}
