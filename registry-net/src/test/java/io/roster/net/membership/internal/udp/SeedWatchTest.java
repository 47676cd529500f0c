package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SeedWatchTest {

  @Test
  void only_a_node_without_peers_and_seeds_retries_every_second() {
    assertThat(SeedWatch.pause(true, true)).isEqualTo(Duration.ofSeconds(1));
    assertThat(SeedWatch.pause(true, false)).isEqualTo(Duration.ofSeconds(10));
    assertThat(SeedWatch.pause(false, true)).isEqualTo(Duration.ofSeconds(10));
    assertThat(SeedWatch.pause(false, false)).isEqualTo(Duration.ofSeconds(10));
  }
}
