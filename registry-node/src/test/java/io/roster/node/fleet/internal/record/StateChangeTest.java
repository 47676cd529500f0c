package io.roster.node.fleet.internal.record;

import static io.roster.node.fleet.internal.record.Records.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class StateChangeTest {

  private static final int LARGE = 5_000;

  @Test
  void it_turns_one_state_into_the_other() {
    var random = new SplittableRandom(1);
    for (int i = 0; i < 5_000; i++) {
      ByteString before = random(random);
      ByteString after = random.nextBoolean() ? random(random) : changed(before, random);

      assertThat(StateChange.between(before, after).applyTo(before)).isEqualTo(after);
    }
  }

  @Test
  void unchanged_bytes_are_not_part_of_it() {
    ByteString before = ByteString.copyFrom(new byte[LARGE]);
    ByteString after =
        before.substring(0, 3_000).concat(state("new")).concat(before.substring(3_001));

    assertThat(StateChange.between(before, after))
        .isEqualTo(new StateChange(3_000, 1, state("new")));
    assertThat(StateChange.between(before, before))
        .isEqualTo(new StateChange(LARGE, 0, ByteString.EMPTY));
  }

  @Test
  void it_refuses_a_state_that_is_too_short() {
    var change = new StateChange(3, Integer.MAX_VALUE, ByteString.EMPTY);

    assertThatThrownBy(() -> change.applyTo(state("short")))
        .isInstanceOf(IllegalArgumentException.class);
  }

  /** Few different bytes, so that random states have much in common. */
  private static ByteString random(SplittableRandom random) {
    byte[] bytes = new byte[random.nextInt(random.nextInt(4) == 0 ? LARGE : 8)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) random.nextInt(2);
    }
    return ByteString.copyFrom(bytes);
  }

  private static ByteString changed(ByteString before, SplittableRandom random) {
    int from = random.nextInt(before.size() + 1);
    int to = from + random.nextInt(before.size() - from + 1);
    return before.substring(0, from).concat(random(random)).concat(before.substring(to));
  }
}
