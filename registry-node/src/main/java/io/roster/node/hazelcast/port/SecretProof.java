package io.roster.node.hazelcast.port;

import com.google.common.primitives.Bytes;
import io.roster.net.options.Cookie;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;

/*
 *   dialler                                    acceptor
 *   GREETING(nonce)                          →
 *                                            ← CHALLENGE(nonce)
 *   PROOF(HMAC("dialler", both nonces))      →
 *                                            ← PROOF(HMAC("acceptor", both nonces))
 *
 * The nonces prevent replay and the roles prevent reflection. The dialler sends its proof first,
 * so an attacker gets no proof for offline guessing. The acceptor may reply REFUSED(reason) at any
 * step. A message is a type byte, a length byte and at most 255 bytes of data.
 */
/** Both ends of a new connection prove that they know the secret, without sending it. */
final class SecretProof {

  static final byte GREETING = 'G';
  static final byte CHALLENGE = 'C';
  static final byte PROOF = 'P';
  static final byte REFUSED = 'R';

  private static final String DIALLER = "roster-member-dialler";
  private static final String ACCEPTOR = "roster-member-acceptor";
  private static final int BYTES = 32;

  private final Cookie secret;
  private final SecureRandom random;

  SecretProof(Cookie secret, SecureRandom random) {
    this.secret = secret;
    this.random = random;
  }

  void dial(Wire wire) throws IOException {
    var own = nonce();
    send(wire, GREETING, own);
    var theirs = receive(wire, CHALLENGE);
    send(wire, PROOF, secret.prove(DIALLER, own, theirs));
    if (secret.verify(receive(wire, PROOF), ACCEPTOR, own, theirs).isEmpty()) {
      throw wrongSecret();
    }
  }

  void accept(Wire wire) throws IOException {
    var theirs = receive(wire, GREETING);
    var own = nonce();
    send(wire, CHALLENGE, own);
    Cookie shared =
        secret
            .verify(receive(wire, PROOF), DIALLER, theirs, own)
            .orElseThrow(SecretProof::wrongSecret);
    send(wire, PROOF, shared.prove(ACCEPTOR, theirs, own));
  }

  static void refuse(Wire wire, String reason) throws IOException {
    var text = reason.getBytes(StandardCharsets.UTF_8);
    send(wire, REFUSED, Arrays.copyOf(text, Math.min(text.length, 255)));
  }

  static byte[] receive(Wire wire, byte type) throws IOException {
    var head = wire.read(2);
    int length = Byte.toUnsignedInt(head[1]);
    if (head[0] == REFUSED) {
      throw PeerRefusedException.byPeer(new String(wire.read(length), StandardCharsets.UTF_8));
    }
    if (head[0] != type || length != BYTES) {
      throw PeerRefusedException.of(
          "expected the handshake of a Roster node, got: another protocol");
    }
    return wire.read(length);
  }

  private static void send(Wire wire, byte type, byte[] body) throws IOException {
    wire.write(Bytes.concat(new byte[] {type, (byte) body.length}, body));
  }

  private byte[] nonce() {
    var nonce = new byte[BYTES];
    random.nextBytes(nonce);
    return nonce;
  }

  private static PeerRefusedException wrongSecret() {
    return PeerRefusedException.of("expected the secret of this cluster, got: another one");
  }
}
