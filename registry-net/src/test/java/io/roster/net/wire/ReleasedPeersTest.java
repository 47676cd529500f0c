package io.roster.net.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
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
}
