package io.roster.node.hazelcast.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.net.options.Cookie;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;

class SecretProofTest {

  private static final Cookie SECRET = Cookie.of("secret");

  /** Replays recorded input and records the output. */
  record Tape(ByteArrayInputStream in, ByteArrayOutputStream written) implements Wire {

    static Tape of(byte[] recorded) {
      return new Tape(new ByteArrayInputStream(recorded), new ByteArrayOutputStream());
    }

    @Override
    public byte[] read(int count) throws IOException {
      var bytes = in.readNBytes(count);
      if (bytes.length < count) {
        throw new EOFException();
      }
      return bytes;
    }

    @Override
    public void write(byte[] bytes) {
      written.writeBytes(bytes);
    }
  }

  static SecretProof proof(int nonceByte) {
    return new SecretProof(
        SECRET,
        new SecureRandom() {
          @Override
          public void nextBytes(byte[] bytes) {
            java.util.Arrays.fill(bytes, (byte) nonceByte);
          }
        });
  }

  /** The bytes that a dialler sends if the acceptor's nonce repeats {@code nonceByte}. */
  static byte[] recordedDialler(int nonceByte) throws IOException {
    var acceptor = new ByteArrayOutputStream();
    var nonce = new byte[32];
    java.util.Arrays.fill(nonce, (byte) nonceByte);
    acceptor.writeBytes(new byte[] {SecretProof.CHALLENGE, 32});
    acceptor.writeBytes(nonce);
    var tape = Tape.of(acceptor.toByteArray());
    assertThatThrownBy(() -> proof(1).dial(tape)).isInstanceOf(EOFException.class);
    return tape.written().toByteArray();
  }

  @Test
  void a_dialler_with_the_secret_is_accepted() throws IOException {
    var tape = Tape.of(recordedDialler(2));

    proof(2).accept(tape);

    assertThat(tape.written().size()).isEqualTo(2 * 34);
  }

  @Test
  void a_replayed_handshake_is_refused() throws IOException {
    var recorded = recordedDialler(2);

    assertThatThrownBy(() -> proof(3).accept(Tape.of(recorded)))
        .hasMessage("expected the secret of this cluster, got: another one");
  }

  @Test
  void a_proof_cannot_be_sent_back_to_its_author() throws IOException {
    // The acceptor answers with the same nonce and the same proof.
    var recorded = recordedDialler(1);
    recorded[0] = SecretProof.CHALLENGE;

    assertThatThrownBy(() -> proof(1).dial(Tape.of(recorded)))
        .hasMessage("expected the secret of this cluster, got: another one");
  }

  @Test
  void other_protocols_are_refused_after_two_bytes() {
    var tape = Tape.of("HZC and gigabytes".getBytes(StandardCharsets.US_ASCII));

    assertThatThrownBy(() -> proof(1).accept(tape))
        .hasMessage("expected the handshake of a Roster node, got: another protocol");
    assertThat(tape.in().available()).isEqualTo(15);
  }

  @Test
  void a_refused_dialler_learns_the_reason() throws IOException {
    var tape = Tape.of(new byte[0]);
    SecretProof.refuse(tape, "expected peace");

    assertThatThrownBy(() -> proof(1).dial(Tape.of(tape.written().toByteArray())))
        .hasMessage("expected peace");
  }
}
