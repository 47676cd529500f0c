package io.roster.net.membership.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
import io.roster.proto.gossip.Metadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetadataCodecTest {

  @Test
  void the_protocol_version_defaults_to_one() throws MalformedGossip {
    var before = Metadata.newBuilder().setWeight(1).build();

    assertThat(Values.read(before)).isEqualTo(NodeMetadata.PLAIN);
    assertThat(Values.write(NodeMetadata.PLAIN)).isEqualTo(before);
  }

  @Test
  void protocol_versions_round_trip() throws MalformedGossip {
    var told = NodeMetadata.PLAIN.withProtocols(new ProtocolVersions(1, 3));

    assertThat(Values.read(Values.write(told))).isEqualTo(told);
  }

  @ParameterizedTest
  @CsvSource({"3, 2", "2, 0", "1, 65536", "-1, -1", "-5, 3"})
  void invalid_protocol_versions_are_malformed(int oldest, int newest) {
    var nonsense =
        Metadata.newBuilder().setOldestProtocol(oldest).setNewestProtocol(newest).build();

    assertThatThrownBy(() -> Values.read(nonsense))
        .isInstanceOf(MalformedGossip.class)
        .hasMessageContaining("expected protocol versions from 1 to 65535, the oldest first, got:");
  }
}
