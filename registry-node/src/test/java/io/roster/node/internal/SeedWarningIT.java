package io.roster.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.time.Timers;
import io.roster.net.membership.internal.crypto.StreamClient;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeedWarningIT {
  private final List<String> warnings = new ArrayList<>();
  private final List<Runnable> later = new ArrayList<>();
  private final Timers timers =
      (_, task) -> {
        later.add(task);
        return () -> false;
      };
  private final SeedWarning warning = new SeedWarning(timers, List::of, () -> true, warnings::add);

  @Test
  void a_link_port_as_a_seed_is_named_once_with_the_likely_cause() throws Exception {
    try (var node = RosterNode.start(NodeOptions.loopback("a"))) {
      warning.check(List.of(node.linkAddress()));

      assertThat(warnings)
          .singleElement()
          .asString()
          .contains(HostPort.of(node.linkAddress()).toString(), "link port");
      assertThat(later).isEmpty();
      assertThat(StreamClient.isOtherPort(node.gossipAddress(), Duration.ofMinutes(1))).isFalse();
    }
  }

  @Test
  void a_closed_seed_is_only_checked_again() throws Exception {
    try (var notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

      warning.check(List.of((InetSocketAddress) notListening.getLocalSocketAddress()));

      assertThat(warnings).isEmpty();
      assertThat(later).hasSize(1);
    }
  }
}
