package io.roster.net.membership.internal.crypto;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import org.junit.jupiter.api.Test;

class GossipKeyTest {

  @Test
  void a_subkey_is_what_released_nodes_derive_with_the_jdk() throws Exception {
    byte[] secret = "0123456789abcdefghijklmnopqrstuv".getBytes(US_ASCII);
    byte[] salt = "a session's salt".getBytes(US_ASCII);
    var spec =
        HKDFParameterSpec.ofExtract()
            .addIKM(secret)
            .addSalt(salt)
            .thenExpand("roster gossip seal 1".getBytes(US_ASCII), 32);

    assertThat(GossipKey.of(secret).subkey(salt))
        .isEqualTo(KDF.getInstance("HKDF-SHA256").deriveKey("AES", spec));
  }
}
