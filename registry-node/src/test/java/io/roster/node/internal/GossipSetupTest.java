package io.roster.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.internal.patience.PatientTests;
import io.roster.net.membership.GossipOptions;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.OptionsReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GossipSetupTest {

  @ParameterizedTest
  @CsvSource({"loopback", "lan", "wan"})
  void forget_after_applies_to_every_preset(String preset) {
    var options =
        read(
            Map.of(
                "roster.name",
                "a",
                "roster.cluster.preset",
                preset,
                "roster.cluster.forget-after",
                "3d"));

    assertThat(GossipSetup.timing(options))
        .isEqualTo(preset(preset).withForgetAfter(Duration.ofDays(3)));
  }

  private static GossipOptions preset(String preset) {
    return switch (preset) {
      case "loopback" ->
          PatientTests.suspicionMultiplier()
              .map(GossipOptions.loopback()::withSuspicionMultiplier)
              .orElseGet(GossipOptions::loopback);
      case "lan" -> GossipOptions.lan();
      default -> GossipOptions.wan();
    };
  }

  private static NodeOptions read(Map<String, Object> keys) {
    return OptionsReader.layered(Path.of(""), Map.of(), Map.copyOf(keys)).node();
  }
}
