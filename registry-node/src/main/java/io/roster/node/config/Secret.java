package io.roster.node.config;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.hash.Hashing;
import io.roster.net.internal.input.Placeholders;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A shared secret. {@link #toString} hides it, to keep it out of logs and error messages. */
public record Secret(String text) {

  /** The minimum length outside loopback. */
  public static final int CHARACTERS_MIN = 16;

  /** The default of release 7. Everyone knows it, so a node uses it only if it is told to. */
  private static final String PUBLIC = "roster-development-only";

  public Secret {
    checkArgument(!text.isEmpty(), "expected a secret, got: nothing");
    Placeholders.refuseIn(text);
  }

  /** The secret that a cluster on the defaults of release 7 has until it is rotated. */
  static Secret ofRelease7() {
    return new Secret(PUBLIC);
  }

  boolean isPublic() {
    return text.equals(PUBLIC);
  }

  /** Derives a key of up to 32 bytes: the HMAC-SHA-256 of {@code purpose} under this secret. */
  public byte[] keyFor(String purpose, int bytes) {
    var hmac = Hashing.hmacSha256(text.getBytes(StandardCharsets.UTF_8));
    return Arrays.copyOf(hmac.hashString(purpose, StandardCharsets.UTF_8).asBytes(), bytes);
  }

  @Override
  public String toString() {
    return "secret(set)";
  }
}
