package io.roster.net.membership.internal.crypto;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A secret that all members share. {@link #toString} hides it. The key does not distinguish
 * members: any holder can impersonate any member.
 */
public final class GossipKey {

  public static final int BYTES = 32;

  private static final int PASSPHRASE_ROUNDS = 120_000;

  private final byte[] secret;
  private final int id;

  private GossipKey(byte[] secret) {
    this.secret = secret;
    this.id = idOf(secret);
  }

  public static GossipKey generate() {
    byte[] secret = new byte[BYTES];
    new SecureRandom().nextBytes(secret);
    return new GossipKey(secret);
  }

  /** Parses the result of {@link #encoded}. */
  public static GossipKey parse(String base64) {
    byte[] secret;
    try {
      secret = Base64.getDecoder().decode(base64.strip());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "expected a gossip key of 32 bytes in Base64, got text that is not Base64", e);
    }
    if (secret.length != BYTES) {
      throw new IllegalArgumentException(
          "expected a gossip key of 32 bytes in Base64, got " + secret.length + " bytes");
    }
    return new GossipKey(secret);
  }

  /** Derives a key with PBKDF2. Deliberately slow, and no stronger than the passphrase. */
  public static GossipKey fromPassphrase(String passphrase, String cluster) {
    checkArgument(!passphrase.isEmpty(), "expected a passphrase, got an empty one");
    try {
      var spec =
          new PBEKeySpec(
              passphrase.toCharArray(),
              ("roster gossip " + cluster).getBytes(StandardCharsets.UTF_8),
              PASSPHRASE_ROUNDS,
              BYTES * 8);
      return new GossipKey(
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("expected PBKDF2 with HMAC-SHA256 in this JDK", e);
    }
  }

  /** A public identifier that reveals nothing about the secret. */
  public int id() {
    return id;
  }

  /** Formats a key ID for {@link #parseId}. */
  public static String text(int id) {
    return HexFormat.of().toHexDigits(id);
  }

  public static int parseId(String text) {
    if (!text.matches("[0-9a-f]{8}")) {
      throw new IllegalArgumentException(
          "expected the id of a key, eight hexadecimal digits such as 0a1b2c3d, got: \""
              + text
              + "\"");
    }
    return HexFormat.fromHexDigits(text);
  }

  static GossipKey of(byte[] secret) {
    if (secret.length != BYTES) {
      throw new IllegalArgumentException(
          "expected a gossip key of " + BYTES + " bytes, got " + secret.length);
    }
    return new GossipKey(secret.clone());
  }

  ByteString secret() {
    return ByteString.copyFrom(secret);
  }

  /** The secret in Base64. */
  public String encoded() {
    return Base64.getEncoder().encodeToString(secret);
  }

  /** HKDF with SHA-256 (RFC 5869), whose first block is the whole key. */
  SecretKey subkey(byte[] salt) {
    try {
      var hmac = Mac.getInstance("HmacSHA256");
      hmac.init(new SecretKeySpec(salt, hmac.getAlgorithm()));
      byte[] extracted = hmac.doFinal(secret);
      hmac.init(new SecretKeySpec(extracted, hmac.getAlgorithm()));
      hmac.update("roster gossip seal 1".getBytes(StandardCharsets.US_ASCII));
      hmac.update((byte) 1); // the number of the block
      return new SecretKeySpec(hmac.doFinal(), "AES");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("expected HMAC with SHA-256 in this JDK", e);
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof GossipKey key && MessageDigest.isEqual(secret, key.secret);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(secret);
  }

  @Override
  public String toString() {
    return "GossipKey[" + text(id) + "]";
  }

  private static int idOf(byte[] secret) {
    byte[] label = "roster gossip key id".getBytes(StandardCharsets.US_ASCII);
    return Ints.fromByteArray(Hashing.sha256().hashBytes(Bytes.concat(label, secret)).asBytes());
  }
}
