package io.roster.core.internal.budget;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A message that weighs too little can fill the heap, and one that weighs too much is refused. */
class WeightTest {
  private static final int BYTES = 80_000;

  record Box(Object content) {}

  record Pair(Object first, Object second) {}

  record Batch(List<Object> items) {}

  static Stream<Object> values() {
    return Stream.of(
        new byte[BYTES],
        new boolean[BYTES],
        new char[BYTES / 2],
        new short[BYTES / 2],
        new int[BYTES / 4],
        new float[BYTES / 4],
        new long[BYTES / 8],
        new double[BYTES / 8],
        "x".repeat(BYTES),
        BigInteger.ONE.shiftLeft(8 * BYTES),
        new BitSet(8 * BYTES),
        ByteBuffer.allocate(BYTES),
        Optional.of(new byte[BYTES]),
        new Box(new Object[] {new byte[BYTES / 2], null, new byte[BYTES / 2]}),
        Map.of("x".repeat(BYTES / 2), new byte[BYTES / 2]),
        new Pair(new byte[BYTES / 2], new byte[BYTES / 2]),
        Collections.nCopies(BYTES / 4, DayOfWeek.MONDAY));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("values")
  void each_kind_of_value_weighs_what_it_takes(Object value) {
    assertThat(Weight.of(new Box(value)).bytes()).isBetween((long) BYTES, BYTES + 500L);
    assertThat(Weight.isBelow(value, BYTES)).isFalse();
    assertThat(Weight.isBelow(value, BYTES + 500)).isTrue();
  }

  @Test
  void one_large_element_does_not_stand_for_those_that_were_not_visited() {
    var items = new ArrayList<Object>(List.of(new byte[BYTES]));
    Stream.generate(() -> new byte[72]).limit(1_000).forEach(items::add);

    assertThat(Weight.of(new Batch(items)).bytes()).isBetween(180_000L, 181_000L);
  }

  @Test
  void a_deep_or_endless_structure_is_weighed_in_a_bounded_number_of_steps() {
    List<UnaryOperator<Object>> wrappers =
        List.of(Box::new, Optional::of, List::of, it -> Map.entry(1, it), it -> new Pair(it, it));
    for (var wrap : wrappers) {
      Object value = "end";
      for (int depth = 0; depth < 100_000; depth++) {
        value = wrap.apply(value);
      }

      assertThat(Weight.of(value).bytes()).isLessThan(2_000);
    }
  }

  @Test
  void a_collection_that_throws_fails_no_send() {
    var items = new ArrayList<>(List.of(1));
    List<Integer> stale = items.subList(0, 1);
    items.add(2);

    assertThat(Weight.of(new Pair(new byte[BYTES], stale)).bytes()).isGreaterThan(BYTES);
  }

  @Test
  void a_handle_does_not_weigh_what_it_leads_to() {
    final class Handle {
      final byte[] node = new byte[BYTES];
    }
    var handle = new Handle();

    assertThat(Weight.of(new Box(handle)).bytes()).isLessThan(handle.node.length / 100);
  }

  @Test
  void a_local_message_counts_half_and_a_remote_one_its_larger_form() {
    var message = new Box(new byte[BYTES]);

    Weight local = Weight.ofMessage(message, 0);
    assertThat(local.isLocal()).isTrue();
    assertThat(local.bytes()).isBetween(40_000L, 40_100L);
    assertThat(local.sharedBytes()).isBetween(40_000L, local.bytes() - 1);
    assertThat(Weight.ofMessage(message, 10).bytes()).isBetween(80_128L, 80_500L);
    assertThat(Weight.ofMessage(message, 2 * BYTES)).isEqualTo(Weight.ofBytes(2 * BYTES));
    assertThat(Weight.ofBytes(0).bytes()).as("an empty message has an envelope").isPositive();
  }

  @Test
  void messages_share_only_the_same_large_object() {
    var shared = new byte[BYTES];
    Weight first = Weight.of(new Pair(1, shared));

    assertThat(Weight.of(new Box(new Box(shared))).key()).isEqualTo(first.key());
    assertThat(Stream.generate(() -> Weight.of(new byte[BYTES]).key()).limit(3).distinct())
        .hasSizeGreaterThan(1);
    assertThat(Weight.of(new Box("small")).sharedBytes()).isZero();
  }

  @Test
  void a_sample_stands_for_the_uncharged_messages_that_still_wait() {
    var sampler = new MessageSampler();
    var _ = sampler.sample(new Weight(40_000, 0, 0, true), 0, 0);
    sampler.onCharged(0);

    assertThat(charged(sampler, new Weight(40_000, 0, 0, true), 3, 3)).isEqualTo(120_000);
    assertThat(charged(sampler, new Weight(40_000, 0, 0, true), 3, 1)).isEqualTo(80_000);
    assertThat(charged(sampler, new Weight(900_000, 0, 0, true), 3, 3))
        .as("a large one says nothing about those before it")
        .isEqualTo(980_000);
  }

  @Test
  void the_messages_of_a_sample_hold_a_repeated_object_once() {
    var sample = new Weight(1_000, 800, 7, true);

    assertThat(sample.scaledTo(4_000, true).sharedBytes()).isEqualTo(800);
    assertThat(sample.scaledTo(4_000, false).sharedBytes()).isEqualTo(3_200);
  }

  @Test
  void a_refused_message_that_is_offered_again_is_weighed_again() {
    var sampler = new MessageSampler();
    var message = new Weight(500_000, 500_000, 7, true);
    var _ = sampler.sample(message, 0, 0);

    sampler.onRefused();
    var _ = sampler.sample(message, 0, 0);

    assertThat(sampler.stride()).isOne();
  }

  private static long charged(MessageSampler sampler, Weight weight, int index, int ahead) {
    return requireNonNull(sampler.sample(weight, index, ahead)).bytes();
  }
}
