package io.roster.net.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class PendingHandshakesTest {

  private static final InetAddress HERE = address(1);
  private static final InetAddress THERE = address(2);

  private final PendingHandshakes<Integer> pending = new PendingHandshakes<>(2);

  @Test
  void the_limit_per_address_evicts_its_oldest_connection() {
    pending.add(-1, THERE);
    pending.add(-2, HERE);
    pending.add(-3, HERE);

    assertThat(pending.evictionFor(HERE)).contains(-2);
    assertThat(pending.evictionFor(THERE)).isEmpty();
    assertThat(pending.oldest()).contains(-1);
  }

  @Test
  void a_removed_connection_does_not_count() {
    pending.add(-1, HERE);
    pending.add(-2, HERE);

    pending.remove(-1);

    assertThat(pending.evictionFor(HERE)).isEmpty();
    assertThat(pending.oldest()).contains(-2);
  }

  @Test
  void a_new_connection_evicts_the_oldest_at_either_limit() {
    assertThat(pending.admit(1, HERE, 3)).isEmpty();
    assertThat(pending.admit(2, THERE, 3)).isEmpty();
    assertThat(pending.admit(3, THERE, 3)).isEmpty();

    assertThat(pending.admit(4, THERE, 3)).as("too many of its address").contains(2);
    assertThat(pending.admit(5, HERE, 3)).as("too many in all").contains(1);
  }

  private static InetAddress address(int last) {
    try {
      return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last});
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }
}
