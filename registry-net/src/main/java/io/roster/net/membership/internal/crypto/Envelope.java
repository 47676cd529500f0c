package io.roster.net.membership.internal.crypto;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;

/**
 * The format around every message.
 *
 * <pre>
 * encrypted: version 1 | key id 4 | salt 12 | counter 8 | ciphertext | tag 16
 * plaintext: version 1 | hash of the cluster name 8 | message
 * </pre>
 *
 * <p>Each sender derives its key from the shared key and a random salt. The counter is the nonce,
 * so no pair of key and nonce repeats. The header, cluster name and context are authenticated.
 */
public final class Envelope {

  public static final byte ENCRYPTED = 1;
  static final byte PLAINTEXT = 0;
  static final int SALT = 12;
  public static final int HEADER = 1 + 4 + SALT + 8;
  public static final int TAG = 16;
  static final int PLAINTEXT_HEADER = 1 + 8;

  private Envelope() {}

  static Cipher cipher() {
    try {
      return Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("expected AES-GCM in this JDK", e);
    }
  }

  static GCMParameterSpec nonce(long counter) {
    return new GCMParameterSpec(
        TAG * 8, ByteBuffer.allocate(12).putInt(0).putLong(counter).array());
  }

  static byte[] associated(String cluster, byte[] context) {
    byte[] name = cluster.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(4 + name.length + context.length)
        .putInt(name.length)
        .put(name)
        .put(context)
        .array();
  }

  static long clusterHash(String cluster) {
    long hash = 0xcbf29ce484222325L;
    for (byte part : cluster.getBytes(StandardCharsets.UTF_8)) {
      hash = (hash ^ (part & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }
}
