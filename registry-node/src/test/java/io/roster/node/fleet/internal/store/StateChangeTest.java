package io.roster.node.fleet.internal.store;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.roster.node.fleet.internal.store.StateChange.Range;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StateChangeTest {

  private static final int LARGE = 5_000;

  @Test
  void it_turns_one_state_into_the_other() {
    var random = new SplittableRandom(1);
    for (int i = 0; i < 5_000; i++) {
      ByteString before = random(random);
      ByteString after =
          random.nextBoolean() ? random(random) : changed(changed(before, random), random);

      assertThat(StateChange.between(before, after).applyTo(before)).isEqualTo(after);
    }
  }

  @Test
  void unchanged_bytes_are_not_part_of_it() {
    ByteString before = ByteString.copyFrom(new byte[LARGE]);
    ByteString after =
        before
            .substring(0, 3_000)
            .concat(ByteString.copyFromUtf8("new"))
            .concat(before.substring(3_001));

    assertThat(StateChange.between(before, after).ranges())
        .containsExactly(new Range(3_000, 1, ByteString.copyFromUtf8("new")));
    assertThat(StateChange.between(before, before).ranges())
        .containsExactly(new Range(LARGE, 0, ByteString.EMPTY));
  }

  @Test
  void bytes_between_two_changes_are_not_part_of_it() {
    ByteString before = ByteString.copyFromUtf8("count 9;" + entries(0, 10_000));
    ByteString after = ByteString.copyFromUtf8("count 10;" + entries(0, 10_000) + "last");

    assertThat(StateChange.between(before, after).ranges())
        .containsExactly(
            new Range(6, 1, ByteString.copyFromUtf8("10")),
            new Range(before.size(), 0, ByteString.copyFromUtf8("last")));
  }

  @Test
  void a_queue_that_moves_on_sends_only_its_new_entry() {
    var change =
        StateChange.between(
            ByteString.copyFromUtf8(entries(0, 10_000)),
            ByteString.copyFromUtf8(entries(1, 10_001)));

    assertThat(change.insertedBytes()).isLessThan(20);
  }

  @Test
  void scattered_changes_stay_small() {
    var random = new SplittableRandom(1);
    ByteString before = ByteString.copyFromUtf8(entries(0, 10_000));
    for (int i = 0; i < 100; i++) {
      ByteString after = before;
      for (int edit = 0; edit < 5; edit++) {
        int at = random.nextInt(after.size());
        after =
            after
                .substring(0, at)
                .concat(ByteString.copyFromUtf8("new"))
                .concat(after.substring(at + 1));
      }

      var change = StateChange.between(before, after);

      assertThat(change.applyTo(before)).isEqualTo(after);
      assertThat(change.insertedBytes()).isLessThan(before.size() / 20);
    }
  }

  @Test
  void it_refuses_ranges_that_overlap() {
    var ranges =
        List.of(
            new Range(0, 2, ByteString.copyFromUtf8("a")),
            new Range(1, 1, ByteString.copyFromUtf8("b")));

    assertThatThrownBy(() -> new StateChange(ranges))
        .hasMessage("expected a range from 2 on, got: 1");
  }

  @Test
  void it_refuses_a_state_that_is_too_short() {
    var change = new StateChange(List.of(new Range(3, Integer.MAX_VALUE, ByteString.EMPTY)));

    assertThatThrownBy(() -> change.applyTo(ByteString.copyFromUtf8("short")))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static String entries(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "entry " + i + ";").collect(joining());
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
