package io.roster.node.names.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.names.claim.SampleClaims;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StoredNameTest {

  static Stream<Long> seeds() {
    return LongStream.range(0, 500).boxed();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void join_is_associative_commutative_and_idempotent(long seed) {
    var random = new SplittableRandom(seed);
    var a = SampleClaims.randomStored(random);
    var b = SampleClaims.randomStored(random);
    var c = SampleClaims.randomStored(random);

    assertThat(StoredName.join(StoredName.join(a, b), c))
        .isEqualTo(StoredName.join(a, StoredName.join(b, c)));
    assertThat(StoredName.ORDER.compare(StoredName.join(a, b), StoredName.join(b, a))).isZero();
    assertThat(StoredName.join(a, a)).isEqualTo(a);
  }

  @Test
  void a_tombstone_wins_over_its_registration() {
    var held = new StoredName.Held(SampleClaims.claim("a", 1, 10));
    var freed =
        (StoredName.Freed)
            new StoreOperation.Release(SampleClaims.NAME, held.id())
                .apply(java.util.Optional.of(held))
                .next()
                .orElseThrow();

    assertThat(StoredName.join(held, freed)).isEqualTo(freed);
    assertThat(StoredName.join(freed, held)).isEqualTo(freed);
  }

  @Test
  void a_registration_wins_over_an_earlier_tombstone() {
    var first = new StoredName.Held(SampleClaims.claim("a", 1, 10));
    var freed = new StoredName.Freed(SampleClaims.NAME, 2, first.id());
    var second =
        new StoreOperation.Take(SampleClaims.claim("b", 1, 20), java.util.Set.of())
            .apply(java.util.Optional.of(freed))
            .next()
            .orElseThrow();

    assertThat(StoredName.join(freed, second)).isEqualTo(second);
    assertThat(StoredName.join(first, second)).isEqualTo(second);
  }
}
