package io.roster.net.membership.internal.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class EnvelopeTest {

  private static final GossipKey KEY = GossipKey.generate();
  private static final GossipKey OTHER = GossipKey.generate();
  private static final byte[] MESSAGE = "who is up".getBytes(StandardCharsets.UTF_8);
  private static final byte[] CONTEXT = {1, 2, 3};

  private final Encryptor encryptor = encryptor(Keyring.of(KEY), "prod");
  private final Decryptor decryptor = decryptor(Keyring.of(KEY), "prod");

  @Nested
  class Decrypts {

    @Test
    void with_the_same_key_and_cluster() {
      assertDecrypts(decryptor, encryptor.encrypt(MESSAGE));
    }

    @Test
    void with_any_key_of_the_ring() {
      var both = decryptor(Keyring.of(OTHER, KEY), "prod");

      assertDecrypts(both, encryptor.encrypt(MESSAGE));
    }

    @Test
    void reordered_messages() {
      byte[] first = encryptor.encrypt(MESSAGE);
      byte[] second = encryptor.encrypt(MESSAGE);

      assertDecrypts(decryptor, second);
      assertDecrypts(decryptor, first);
    }
  }

  @Nested
  class Rejects {

    @Test
    void another_key() {
      assertRejects(
          decryptor, encryptor(Keyring.of(OTHER), "prod").encrypt(MESSAGE), Rejection.UNKNOWN_KEY);
    }

    @Test
    void another_cluster() {
      assertRejects(
          decryptor, encryptor(Keyring.of(KEY), "test").encrypt(MESSAGE), Rejection.FORGED);
    }

    @Test
    void another_context() {
      var elsewhere =
          new Encryptor(() -> Keyring.of(KEY), "prod", new byte[] {9}, new SecureRandom());

      assertRejects(decryptor, elsewhere.encrypt(MESSAGE), Rejection.FORGED);
    }

    @Test
    void a_replay() {
      byte[] encrypted = encryptor.encrypt(MESSAGE);
      assertDecrypts(decryptor, encrypted);

      assertRejects(decryptor, encrypted, Rejection.REPLAYED);
    }

    @Test
    void a_replay_after_many_other_senders() {
      int members = 9_000;
      var ciphers = new Ciphers(() -> Keyring.of(KEY), "prod");
      var many = ciphers.datagramDecryptor(members);
      byte[] first = ciphers.datagramEncryptor().encrypt(MESSAGE);
      assertDecrypts(many, first);
      for (int i = 0; i < members; i++) {
        assertDecrypts(many, ciphers.datagramEncryptor().encrypt(MESSAGE));
      }

      assertRejects(many, first, Rejection.REPLAYED);
    }

    @Test
    void a_message_older_than_the_replay_window() {
      byte[] old = encryptor.encrypt(MESSAGE);
      for (int i = 0; i < 1_025; i++) {
        assertDecrypts(decryptor, encryptor.encrypt(MESSAGE));
      }

      assertRejects(decryptor, old, Rejection.REPLAYED);
    }

    @Test
    void any_changed_bit() {
      byte[] encrypted = encryptor.encrypt(MESSAGE);
      for (int bit = 0; bit < encrypted.length * 8; bit++) {
        byte[] changed = encrypted.clone();
        changed[bit / 8] ^= (byte) (1 << bit % 8);

        assertThat(decryptor.decrypt(changed)).isInstanceOf(Decryptor.Rejected.class);
      }
      // The rejected messages have not consumed the counter.
      assertDecrypts(decryptor, encrypted);
    }

    @Test
    void truncated_messages() {
      byte[] encrypted = encryptor.encrypt(MESSAGE);
      for (int length = 0; length < encrypted.length; length++) {
        assertThat(decryptor.decrypt(Arrays.copyOf(encrypted, length)))
            .isInstanceOf(Decryptor.Rejected.class);
      }
    }

    @Test
    void random_bytes() {
      var random = new Random(11);
      for (int i = 0; i < 4_000; i++) {
        byte[] garbage = new byte[random.nextInt(300)];
        random.nextBytes(garbage);

        assertThat(decryptor.decrypt(garbage)).isInstanceOf(Decryptor.Rejected.class);
      }
    }

    @Test
    void a_plaintext_message() {
      byte[] open = encryptor(Keyring.insecure(), "prod").encrypt(MESSAGE);

      assertRejects(decryptor, open, Rejection.NOT_GOSSIP);
    }
  }

  @Nested
  class Encrypts {

    @Test
    void with_a_new_nonce_per_message_and_a_new_salt_per_sender() {
      byte[] first = encryptor.encrypt(MESSAGE);
      byte[] second = encryptor.encrypt(MESSAGE);
      byte[] restarted = encryptor(Keyring.of(KEY), "prod").encrypt(MESSAGE);

      assertThat(first).isNotEqualTo(second);
      assertThat(Arrays.copyOfRange(first, 5, 17))
          .isEqualTo(Arrays.copyOfRange(second, 5, 17))
          .isNotEqualTo(Arrays.copyOfRange(restarted, 5, 17));
    }

    @Test
    void the_whole_message() {
      assertThat(new String(encryptor.encrypt(MESSAGE), StandardCharsets.ISO_8859_1))
          .doesNotContain("who is up");
    }
  }

  @Nested
  class Without_keys {

    @Test
    void another_cluster_is_rejected() {
      var plain = decryptor(Keyring.insecure(), "prod");

      assertDecrypts(plain, encryptor(Keyring.insecure(), "prod").encrypt(MESSAGE));
      assertRejects(
          plain, encryptor(Keyring.insecure(), "test").encrypt(MESSAGE), Rejection.OTHER_CLUSTER);
    }
  }

  @Nested
  class Key_format {

    @Test
    void a_passphrase_always_gives_the_same_key() {
      assertThat(GossipKey.fromPassphrase("cookie", "prod"))
          .isEqualTo(GossipKey.fromPassphrase("cookie", "prod"))
          .isNotEqualTo(GossipKey.fromPassphrase("cookie", "test"))
          .isNotEqualTo(GossipKey.fromPassphrase("other", "prod"));
    }

    @Test
    void an_encoded_key_can_be_parsed() {
      assertThat(GossipKey.parse(KEY.encoded())).isEqualTo(KEY);
      assertThat(KEY.toString()).doesNotContain(KEY.encoded());
    }

    @Test
    void a_malformed_key_is_rejected() {
      assertThatThrownBy(() -> GossipKey.parse("AAAA"))
          .hasMessage("expected a gossip key of 32 bytes in Base64, got 3 bytes");
      assertThatThrownBy(() -> GossipKey.parse("not base64!")).hasMessageContaining("not Base64");
    }
  }

  private static Encryptor encryptor(Keyring keyring, String cluster) {
    return new Encryptor(() -> keyring, cluster, CONTEXT, new SecureRandom());
  }

  private static Decryptor decryptor(Keyring keyring, String cluster) {
    return new Decryptor(() -> keyring, cluster, CONTEXT, 16);
  }

  private static void assertDecrypts(Decryptor decryptor, byte[] encrypted) {
    assertThat(decryptor.decrypt(encrypted))
        .isInstanceOfSatisfying(
            Decryptor.Message.class, message -> assertThat(message.bytes()).isEqualTo(MESSAGE));
  }

  private static void assertRejects(Decryptor decryptor, byte[] bytes, Rejection why) {
    assertThat(decryptor.decrypt(bytes)).isEqualTo(new Decryptor.Rejected(why));
  }
}
