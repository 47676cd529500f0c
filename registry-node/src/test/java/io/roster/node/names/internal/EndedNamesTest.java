package io.roster.node.names.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.common.internal.EndedShare;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.claim.SampleClaims;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EndedNamesTest {
  private static final Claim CLAIM = SampleClaims.claim("a", 1, 10);

  @Test
  void all_that_has_ended_gets_less_than_a_tenth_of_the_heap() {
    assertThat(Arrays.stream(EndedShare.values()).mapToLong(EndedShare::bytes).sum())
        .isLessThan(Runtime.getRuntime().maxMemory() / 10);
  }

  @Test
  void the_log_of_changes_counts_the_bytes_of_metadata() {
    var state = new TableState(CLAIM.owner().node(), Resolver.KEEP_OLDER, ProtocolLimits.USUAL);
    var large =
        Claim.first(CLAIM.name(), 10, CLAIM.owner(), CLAIM.id(), Map.of("k", "€".repeat(1_000)));
    int count = EndedShare.NAME_CHANGES.bytes() / 2_000;
    for (int i = 0; i < count; i++) {
      state.hold(large);
    }

    assertThat(state.own.hasChangesSince(0)).isFalse();
    assertThat(state.own.hasChangesSince(count / 2)).isTrue();
  }

  @Test
  void a_new_tenure_starts_above_the_floor_even_if_a_merge_has_restored_an_older_record() {
    var take = new StoreOperation.Take(CLAIM, Set.of()).withFloor(100);
    var older = new StoredName.Freed(CLAIM.name(), 5, CLAIM.id());

    assertThat(take.apply(Optional.of(older)).answer())
        .isEqualTo(new StoreAnswer.Granted(CLAIM.withEpoch(101)));
  }

  @Test
  void the_floor_does_not_raise_a_tenure_that_goes_on() {
    var take = new StoreOperation.Take(CLAIM.withEpoch(CLAIM.epoch() + 1), Set.of());

    assertThat(take.withFloor(100)).isEqualTo(take);
  }
}
