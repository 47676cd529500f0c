package io.roster.net.membership.internal.crypto;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/** Encrypts the messages of one sender under its own salt. Not thread-safe. */
public final class Encryptor {

  private final Supplier<Keyring> keyring;
  private final String cluster;
  private final byte[] associated;
  private final byte[] salt;
  private final Cipher cipher = Envelope.cipher();
  private long counter;
  private @Nullable GossipKey key;
  private @Nullable SecretKey subkey;

  /** The messages decrypt only with the same cluster name and {@code context}. */
  Encryptor(Supplier<Keyring> keyring, String cluster, byte[] context, SecureRandom random) {
    this.keyring = keyring;
    this.cluster = cluster;
    this.associated = Envelope.associated(cluster, context);
    this.salt = new byte[Envelope.SALT];
    random.nextBytes(salt);
  }

  public byte[] encrypt(byte[] message) {
    var keys = keyring.get();
    if (keys.isInsecure()) {
      return ByteBuffer.allocate(Envelope.PLAINTEXT_HEADER + message.length)
          .put(Envelope.PLAINTEXT)
          .putLong(Envelope.clusterHash(cluster))
          .put(message)
          .array();
    }
    var first = keys.first();
    var current = subkey;
    if (current == null || key == null || !first.equals(key)) {
      // The counter continues, so no nonce repeats if an earlier key returns.
      current = first.subkey(salt);
      key = first;
      subkey = current;
    }
    try {
      long nonce = counter++;
      byte[] encrypted = new byte[Envelope.HEADER + message.length + Envelope.TAG];
      ByteBuffer.wrap(encrypted)
          .put(Envelope.ENCRYPTED)
          .putInt(first.id())
          .put(salt)
          .putLong(nonce);
      cipher.init(Cipher.ENCRYPT_MODE, current, Envelope.nonce(nonce));
      cipher.updateAAD(encrypted, 0, Envelope.HEADER);
      cipher.updateAAD(associated);
      cipher.doFinal(message, 0, message.length, encrypted, Envelope.HEADER);
      return encrypted;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encrypt " + message.length + " bytes", e);
    }
  }
}
