package io.roster.net.membership.internal.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.fuzz.Fuzz;
import io.roster.net.membership.wire.Packet;
import io.roster.net.membership.wire.PacketCodec;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DatagramFuzzTest {

  private static final GossipKey KEY = GossipKey.of(new byte[GossipKey.BYTES]);

  private static void open(Keyring keyring) {
    var ciphers = new Ciphers(() -> keyring, "prod");
    var encryptor = ciphers.datagramEncryptor();
    var decryptor = ciphers.datagramDecryptor(8);
    var from = new NodeId(new NodeName("a"), 3);
    byte[] message = PacketCodec.encode(new Packet(from, new Packet.Nack(4), List.of()));

    Fuzz.decoder(
        Stream.generate(() -> encryptor.encrypt(message)).limit(16).toList(),
        bytes -> decryptor.decrypt(bytes));
  }

  @Test
  void encrypted_datagrams() {
    open(Keyring.of(KEY));
  }

  @Test
  void plaintext_datagrams() {
    open(Keyring.insecure());
  }

  @Test
  void key_files() {
    byte[] file = (KEY.encoded() + "\n\n" + GossipKey.generate().encoded() + "\n").getBytes(UTF_8);

    Fuzz.decoder(
        List.of(file),
        bytes -> Keyring.parse(new String(bytes, UTF_8).lines().toList()),
        IllegalArgumentException.class);
  }

  @Test
  void key_ids() {
    Fuzz.codec(
        List.of(GossipKey.text(KEY.id()).getBytes(UTF_8)),
        bytes -> GossipKey.parseId(new String(bytes, UTF_8)),
        id -> GossipKey.text(id).getBytes(UTF_8),
        IllegalArgumentException.class);
  }
}
