package io.roster.node.hazelcast.port;

import io.roster.fuzz.Fuzz;
import io.roster.node.hazelcast.port.SecretProofTest.Tape;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fuzzes the accepting side of the handshake. */
class SecretProofFuzzTest {

  @Test
  void handshakes_of_a_dialler() throws IOException {
    Fuzz.decoder(
        List.of(SecretProofTest.recordedDialler(2)),
        bytes -> {
          var tape = Tape.of(bytes);
          SecretProofTest.proof(2).accept(tape);
          return tape;
        },
        IOException.class);
  }
}
