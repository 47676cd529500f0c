package io.roster.demo.chat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** A SHA-256 hash chain over the posts of a room. It depends on their content and order. */
public record ChatDigest(String hex) {

  public static final ChatDigest EMPTY = new ChatDigest("");

  /** The digest after one more post. */
  public ChatDigest then(String user, String text) {
    try {
      var sha = MessageDigest.getInstance("SHA-256");
      sha.update(hex.getBytes(StandardCharsets.US_ASCII));
      update(sha, user);
      update(sha, text);
      return new ChatDigest(HexFormat.of().formatHex(sha.digest()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("invariant: every JDK has SHA-256", e);
    }
  }

  /*
   * The length prefix keeps the boundary between user and text unambiguous.
   */
  private static void update(MessageDigest sha, String field) {
    var bytes = field.getBytes(StandardCharsets.UTF_8);
    sha.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes.length));
    sha.update(bytes);
  }
}
