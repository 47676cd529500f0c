package io.roster.node.groups.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import org.junit.jupiter.api.Test;

class PublicationTapTest {
  @Test
  void a_serial_is_reported_only_when_its_publication_has_been_sent() {
    try (var system = ProcessSystem.builder(new NodeId(new NodeName("a"), 1)).build()) {
      var tap = PublicationTap.of(system);

      var sent =
          tap.numbered(
              _ -> {
                var pending = tap.whenSent();
                assertThat(pending).isNotDone();
                return pending;
              });

      assertThat(sent).isCompletedWithValue(1L);
    }
  }
}
