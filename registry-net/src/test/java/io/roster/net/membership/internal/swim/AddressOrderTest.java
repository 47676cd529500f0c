package io.roster.net.membership.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

class AddressOrderTest {

  private static final Comparator<InetSocketAddress> ORDER = Precedence.ADDRESSES;

  @Test
  void host_names_are_ignored() throws UnknownHostException {
    var named = address("node.example", 7_001, 10, 0, 0, 1);
    var bare = address("", 7_001, 10, 0, 0, 1);
    var greater = address("", 7_001, 10, 0, 0, 2);

    assertThat(ORDER.compare(named, bare)).isZero();
    assertThat(ORDER.compare(named, greater)).isNegative();
    assertThat(ORDER.compare(greater, named)).isPositive();
  }

  @Test
  void addresses_are_ordered_numerically() throws UnknownHostException {
    var ascending =
        List.of(
            address("", 7_001, 9, 0, 0, 1),
            address("", 7_001, 10, 0, 0, 1),
            address("", 10_001, 10, 0, 0, 1),
            address("", 7_001, 200, 0, 0, 1),
            new InetSocketAddress(InetAddress.ofLiteral("::1"), 80));

    assertThat(ascending.reversed().stream().sorted(ORDER)).containsExactlyElementsOf(ascending);
  }

  private static InetSocketAddress address(String host, int port, int... bytes)
      throws UnknownHostException {
    var raw = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      raw[i] = (byte) bytes[i];
    }
    var ip = host.isEmpty() ? InetAddress.getByAddress(raw) : InetAddress.getByAddress(host, raw);
    return new InetSocketAddress(ip, port);
  }
}
