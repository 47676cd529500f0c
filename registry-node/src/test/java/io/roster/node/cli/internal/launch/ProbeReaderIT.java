package io.roster.node.cli.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ProbeReaderIT {
  @Test
  void a_node_without_a_probe_is_an_error_and_a_closed_port_is_only_silent() throws Exception {
    var silences = new AtomicInteger();
    ProbeReader reader;
    try (var node = RosterNode.start(NodeOptions.loopback("a"))) {
      reader = new ProbeReader(node.adminAddress().getPort(), silences::incrementAndGet);
      assertThatIllegalStateException()
          .isThrownBy(reader::read)
          .withMessageContaining("this version of Roster");
    }
    assertThat(reader.read()).isEmpty();
    assertThat(silences).hasValue(1);
  }
}
