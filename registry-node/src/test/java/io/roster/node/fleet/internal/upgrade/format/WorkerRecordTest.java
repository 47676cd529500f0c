package io.roster.node.fleet.internal.upgrade.format;

import static io.roster.node.fleet.internal.upgrade.format.WorkerRecord.join;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random histories; the seed in the name of a failing test replays it. */
class WorkerRecordTest {

  static Stream<Long> seeds() {
    return LongStream.range(0, Long.getLong("codec.seeds", 500)).boxed();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void join_is_associative_commutative_and_idempotent(long seed) {
    var random = new SplittableRandom(seed);
    var history = new SplitHistory(random);
    history.run(40);

    for (int i = 0; i < 100; i++) {
      var a = history.anyCopy();
      var b = history.anyCopy();
      var c = history.anyCopy();
      assertThat(join(a, b)).isEqualTo(join(b, a));
      assertThat(join(join(a, b), c)).isEqualTo(join(a, join(b, c)));
      assertThat(join(a, join(a, b))).isEqualTo(join(a, b));
      assertThat(join(a, a)).isEqualTo(a);
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void every_answered_write_is_in_the_state_when_all_parts_have_been_merged(long seed) {
    var history = new SplitHistory(new SplittableRandom(seed));
    history.run(60);

    assertThat(history.merged()).containsAll(history.answered());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void a_late_repetition_of_an_operation_changes_nothing(long seed) {
    var history = new SplitHistory(new SplittableRandom(seed));

    for (int i = 0; i < 60; i++) {
      history.run(1);
      history.repeatLate();
    }
  }
}
