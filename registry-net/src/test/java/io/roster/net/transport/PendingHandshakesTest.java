package io.roster.net.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class PendingHandshakesTest {

  private static final InetAddress HERE = address(1);
  private static final InetAddress THERE = address(2);

  private final PendingHandshakes<Integer> newcomers = new PendingHandshakes<>(2);

  @Test
  void one_too_many_from_an_address_sends_away_its_eldest() {
    newcomers.add(-1, THERE);
    newcomers.add(-2, HERE);
    newcomers.add(-3, HERE);

    assertThat(newcomers.evictionFor(HERE)).contains(-2);
    assertThat(newcomers.evictionFor(THERE)).isEmpty();
    assertThat(newcomers.oldest()).contains(-1);
  }

  @Test
  void who_is_authentic_or_gone_is_in_nobodys_way() {
    newcomers.add(-1, HERE);
    newcomers.add(-2, HERE);

    newcomers.remove(-1);

    assertThat(newcomers.evictionFor(HERE)).isEmpty();
    assertThat(newcomers.oldest()).contains(-2);
  }

  @Test
  void a_new_connection_takes_the_place_of_the_eldest_where_there_are_too_many() {
    assertThat(newcomers.admit(1, HERE, 3)).isEmpty();
    assertThat(newcomers.admit(2, THERE, 3)).isEmpty();
    assertThat(newcomers.admit(3, THERE, 3)).isEmpty();

    assertThat(newcomers.admit(4, THERE, 3)).as("too many of its address").contains(2);
    assertThat(newcomers.admit(5, HERE, 3)).as("too many in all").contains(1);
  }

  private static InetAddress address(int last) {
    try {
      return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }
}
