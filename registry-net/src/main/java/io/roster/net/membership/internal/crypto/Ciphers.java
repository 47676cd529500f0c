package io.roster.net.membership.internal.crypto;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.function.Supplier;

/**
 * Creates a node's encryptors and decryptors. A stream message is bound to its direction and to the
 * accepting side's random challenge, so it cannot be replayed.
 */
public final class Ciphers {

  public static final int CHALLENGE = 16;

  private static final byte[] DATAGRAM = "datagram".getBytes(StandardCharsets.US_ASCII);

  private final Supplier<Keyring> keyring;
  private final String cluster;
  private final SecureRandom random = new SecureRandom();

  public Ciphers(Supplier<Keyring> keyring, String cluster) {
    this.keyring = keyring;
    this.cluster = cluster;
  }

  public Encryptor datagramEncryptor() {
    return new Encryptor(keyring, cluster, DATAGRAM, random);
  }

  /** Tracks two senders per member, to cover a restart or a key change. */
  public Decryptor datagramDecryptor(int membersMax) {
    return new Decryptor(keyring, cluster, DATAGRAM, 2 * membersMax);
  }

  public byte[] challenge() {
    byte[] challenge = new byte[CHALLENGE];
    random.nextBytes(challenge);
    return challenge;
  }

  public Encryptor streamEncryptor(byte[] challenge, boolean fromInitiator) {
    return new Encryptor(keyring, cluster, context(challenge, fromInitiator), random);
  }

  public Decryptor streamDecryptor(byte[] challenge, boolean fromInitiator) {
    return new Decryptor(keyring, cluster, context(challenge, fromInitiator), 2);
  }

  private static byte[] context(byte[] challenge, boolean fromInitiator) {
    return ByteBuffer.allocate(challenge.length + 1)
        .put(challenge)
        .put((byte) (fromInitiator ? 'O' : 'A'))
        .array();
  }
}
