package io.roster.net.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sender and receiver have different versions of one message. */
@Timeout(60)
class MessageEvolutionTest {

  private final ProcessSystem system = ProcessSystem.local("codec");

  @AfterEach
  void stop() {
    system.close();
  }

  record Before(String name) {}

  record After(String name, int count, Optional<String> note, List<String> tags) {}

  record Renumbered(@Field(7) String later, @Field(1) String name) {}

  record Numbers(
      String name,
      BigDecimal decimal,
      BigInteger integer,
      Byte tiny,
      Short small,
      Integer medium,
      Long large,
      Float single,
      Double wide) {}

  record Others(String name, Boolean flag, Set<Long> set, Map<Long, Long> map, OptionalInt count) {}

  record Fee(BigDecimal amount) {}

  private Object read(Class<?> reader, Object written) throws CodecException {
    var writers = MessageTypes.builder().register("m", written.getClass()).build();
    var readers = MessageTypes.builder().register("m", reader).build();
    return readers.decode("m", writers.encode(written).value(), alias -> ReplyTo.of(system, alias));
  }

  @Test
  void a_missing_component_gets_its_default_value() throws Exception {
    assertThat(read(After.class, new Before("n")))
        .isEqualTo(new After("n", 0, Optional.empty(), List.of()));
  }

  @Test
  void a_missing_number_of_any_type_is_zero() throws Exception {
    var zeros =
        new Numbers("n", BigDecimal.ZERO, BigInteger.ZERO, (byte) 0, (short) 0, 0, 0L, 0f, 0d);

    assertThat(read(Numbers.class, new Before("n"))).isEqualTo(zeros);
    assertThat(read(Before.class, zeros)).isEqualTo(new Before("n"));
  }

  @Test
  void a_missing_flag_is_false_and_a_missing_container_is_empty() throws Exception {
    assertThat(read(Others.class, new Before("n")))
        .isEqualTo(new Others("n", false, Set.of(), Map.of(), OptionalInt.empty()));
  }

  @Test
  void a_decimal_zero_is_written_because_release_7_requires_it() throws Exception {
    var bytes = MessageTypes.standard().codecOf(Fee.class).encode(new Fee(BigDecimal.ZERO));

    assertThat(bytes.toByteArray()).asHexString().isEqualTo("0A030A0100");
  }

  @Test
  void a_component_that_the_receiver_does_not_know_is_skipped() throws Exception {
    assertThat(read(Before.class, new After("n", 3, Optional.of("x"), List.of("t"))))
        .isEqualTo(new Before("n"));
  }

  @Test
  void an_explicit_field_number_overrides_the_declaration_order() throws Exception {
    assertThat(read(Renumbered.class, new Before("n"))).isEqualTo(new Renumbered("", "n"));
  }
}
