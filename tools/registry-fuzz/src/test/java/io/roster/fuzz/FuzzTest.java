package io.roster.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FuzzTest {

  /** A number, and a message with two strings. */
  private static final byte[] MESSAGE = {8, 5, 18, 6, 10, 1, 'a', 18, 1, 'b'};

  private static final List<byte[]> FRAME = List.of(new byte[] {0, 0, 0, 2, 'a', 'b'});

  /** Allocates as many bytes as the input claims to have. */
  private static byte[] trustLength(byte[] input) throws IOException {
    var in = new DataInputStream(new ByteArrayInputStream(input));
    byte[] content = new byte[in.readInt() & 0xff_ffff];
    in.readFully(content);
    return content;
  }

  @Test
  void a_seed_and_a_number_always_give_the_same_input() {
    var inputs = new Inputs(7, List.of(MESSAGE));

    assertThat(new Inputs(7, List.of(MESSAGE)).input(99)).isEqualTo(inputs.input(99));
    assertThat(LongStream.range(0, 50).mapToObj(new Inputs(8, List.of(MESSAGE))::input).toArray())
        .isNotEqualTo(LongStream.range(0, 50).mapToObj(inputs::input).toArray());
  }

  @Test
  void many_inputs_from_a_protobuf_message_are_still_messages() {
    var inputs = new Inputs(7, List.of(MESSAGE));

    assertThat(LongStream.range(0, 1_000).mapToObj(inputs::input))
        .filteredOn(input -> Fields.split(input).size() > 1)
        .hasSizeGreaterThan(300);
  }

  @Test
  void an_exception_that_is_not_documented_is_a_fault_with_seed_and_input() {
    assertThatThrownBy(() -> Fuzz.decoder(FRAME, input -> input[3], IOException.class))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("ArrayIndexOutOfBoundsException")
        .hasMessageMatching("(?s).*-Dfuzz.seed=[0-9]+, [0-3] bytes: [0-9a-f]{0,6}");
  }

  @Test
  void allocating_an_unchecked_length_is_a_fault() {
    assertThatThrownBy(() -> Fuzz.decoder(FRAME, FuzzTest::trustLength, IOException.class))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("allocates more than");
  }

  @Test
  void a_value_that_changes_when_it_is_encoded_again_is_a_fault() {
    assertThatThrownBy(
            () ->
                Fuzz.codec(
                    FRAME,
                    input -> List.of(input.length),
                    length -> new byte[length.getFirst() + 1]))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("after encoding it again");
  }

  @Test
  void a_decoder_that_does_not_return_is_a_fault() {
    var never = new CountDownLatch(1);
    Fuzz.Decoder<Boolean> decoder =
        input -> {
          never.await();
          return true;
        };

    assertDoesNotReturn(decoder);
    never.countDown();
  }

  @Test
  void a_decoder_that_loops_is_a_fault() {
    var never = new CountDownLatch(1);
    Fuzz.Decoder<Boolean> decoder =
        input -> {
          while (never.getCount() > 0) {
            Thread.onSpinWait();
          }
          return true;
        };

    assertDoesNotReturn(decoder);
    never.countDown();
  }

  private static void assertDoesNotReturn(Fuzz.Decoder<?> decoder) {
    assertThatThrownBy(() -> new Fuzz<>(FRAME, decoder, null, List.of()).run(Duration.ofMillis(50)))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("does not return");
  }
}
