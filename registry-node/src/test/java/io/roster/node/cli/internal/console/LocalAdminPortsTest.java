package io.roster.node.cli.internal.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LocalAdminPortsTest {
  @Test
  void the_next_running_node_of_this_user_stands_in_only_if_the_first_is_down() {
    assertThat(substitute(Set.of(1, 2, 3), Set.of(1, 2, 3))).isEmpty();
    assertThat(substitute(Set.of(1, 2, 3), Set.of(3))).contains(3);
    assertThat(substitute(Set.of(3, 4), Set.of(2, 3, 4))).contains(3);
    assertThat(substitute(Set.of(1, 3), Set.of(2))).isEmpty();
  }

  private static Optional<Integer> substitute(Set<Integer> own, Set<Integer> open) {
    var first = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    return LocalAdminPorts.substituteFor(
            first, it -> own.contains(it.getPort()), it -> !open.contains(it.getPort()))
        .map(InetSocketAddress::getPort);
  }
}
