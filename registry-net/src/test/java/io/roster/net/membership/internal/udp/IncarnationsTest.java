package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.internal.crypto.Ciphers;
import io.roster.net.membership.internal.crypto.Keyring;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IncarnationsTest {

  /** A seed also hangs up if the question takes too long, or if it stops. */
  @ParameterizedTest
  @CsvSource({"1, false", "2, true"})
  void a_seed_rejects_a_node_only_by_hanging_up_twice(int times, boolean isRejected)
      throws IOException {
    var incarnations = new Incarnations("test", Keyring.of(GossipNodes.KEY), Clock.systemUTC());
    try (var thread = Executors.newSingleThreadExecutor();
        var seed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var _ = thread.submit(() -> hangUp(seed, times));
      var seeds = List.of((InetSocketAddress) seed.getLocalSocketAddress());

      var choice =
          incarnations.choose(new NodeName("a"), Optional.empty(), seeds, Duration.ofMinutes(1));

      assertThat(choice.isRejected()).isEqualTo(isRejected);
    }
  }

  /** Greets, reads the question, and gives no answer. Later connections get no greeting. */
  private static Void hangUp(ServerSocket seed, int times) throws IOException {
    for (int i = 0; i < times; i++) {
      try (var socket = seed.accept()) {
        var out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(Ciphers.CHALLENGE);
        out.write(new byte[Ciphers.CHALLENGE]);
        var in = new DataInputStream(socket.getInputStream());
        in.skipNBytes(in.readInt());
      }
    }
    seed.accept().close();
    return null;
  }
}
