package io.roster.net.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SplitMixTest {

  @Test
  void hashes_are_those_in_the_digests_of_released_nodes() {
    assertThat(SplitMix.next(0)).isEqualTo(0xe220a8397b1dcdafL);
    assertThat(SplitMix.mix(0x9e3779b97f4a7c15L)).isEqualTo(0xe220a8397b1dcdafL);
  }
}
