package io.roster.net.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReleasedPeersTest {
  private static final RegistryWire<Released> RELEASED = new RegistryWire<>(Released.class);

  sealed interface Released {}

  record Acquire(
      String lease,
      String name,
      boolean isLock,
      Map<String, String> metadata,
      long waitMillis,
      long generation)
      implements Released {}

  @ParameterizedTest
  @CsvSource({"10000, true, false", "9999, false, false", "-1, false, true"})
  void a_released_peer_has_special_waits_instead_of_flags(
      long waitMillis, boolean keepsPlace, boolean isOutOfTurn) throws WireException {
    var sent = new Acquire("id", "x", true, Map.of(), waitMillis, 3);

    var read = (RegistryRequest.Acquire) RegistryWire.REQUESTS.decode(RELEASED.encode(sent));

    assertThat(read.keepsPlace()).isEqualTo(keepsPlace);
    assertThat(read.isOutOfTurn()).isEqualTo(isOutOfTurn);
    assertThat(RELEASED.decode(RegistryWire.REQUESTS.encode(read))).isEqualTo(sent);
  }

  @ParameterizedTest
  @CsvSource({"60000, true, 10000", "10000, false, 9999", "500, false, 500", "-1, false, 0"})
  void a_client_sends_a_special_wait_only_beside_its_flag(
      long leftMillis, boolean keepsPlace, long sentMillis) {
    assertThat(ReleasedPeers.waitMillis(Duration.ofMillis(leftMillis), keepsPlace))
        .isEqualTo(sentMillis);
  }

  @Test
  void a_current_node_needs_no_special_wait_to_read_the_flag() throws WireException {
    var sent = new RegistryRequest.Acquire("id", "x", true, Map.of(), 500, 3, true, false);

    var read =
        (RegistryRequest.Acquire) RegistryWire.REQUESTS.decode(RegistryWire.REQUESTS.encode(sent));

    assertThat(read.keepsPlace()).isTrue();
  }
}
