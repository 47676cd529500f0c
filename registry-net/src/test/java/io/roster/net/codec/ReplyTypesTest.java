package io.roster.net.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.server.ReplyTo;
import java.time.DayOfWeek;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Registering a message also registers its reply types. */
@Timeout(60)
class ReplyTypesTest {

  sealed interface Shop {

    record Total(ReplyTo<Amount> replyTo) implements Shop {}

    record Orders(ReplyTo<List<Order>> replyTo) implements Shop {}

    record Count(ReplyTo<Long> replyTo) implements Shop {}
  }

  record Amount(long cents) {}

  @WireName("order")
  record Order(String item) {}

  record Price(ReplyTo<Amount> replyTo) {}

  @Test
  void a_reply_type_is_named_after_its_message() throws CodecException {
    var types = MessageTypes.builder().register("shop", Shop.class).build();

    assertThat(types.encode(new Amount(3)).type()).isEqualTo("shop.Amount");
    assertThat(types.encode(new Order("tea")).type()).isEqualTo("shop.order");
  }

  @Test
  void a_reply_type_keeps_an_explicit_alias() throws CodecException {
    var types =
        MessageTypes.builder()
            .register("shop", Shop.class)
            .register("amount", Amount.class)
            .build();

    assertThat(types.encode(new Amount(3)).type()).isEqualTo("amount");
  }

  @Test
  void a_reply_type_of_two_messages_is_named_after_the_first() throws CodecException {
    var types =
        MessageTypes.builder().register("shop", Shop.class).register("price", Price.class).build();

    assertThat(types.encode(new Amount(3)).type()).isEqualTo("shop.Amount");
  }

  @WireName("Amount")
  record Weight(long grams) {}

  record Both(ReplyTo<Amount> amount, ReplyTo<Weight> weight) {}

  record BothAgain(ReplyTo<Amount> amount, ReplyTo<Weight> weight) {}

  @Test
  void two_reply_types_of_one_message_need_different_names() {
    var builder = MessageTypes.builder().register("both", Both.class);

    assertThatThrownBy(builder::build).hasMessageContaining("both.Amount: already registered");
    assertThatThrownBy(builder.register("again", BothAgain.class)::build)
        .hasMessageContaining("both.Amount: already registered");
  }

  record Page<T>(List<T> items) {}

  record Report(Page<Order> orders) {}

  record Request(ReplyTo<Report> replyTo) {}

  record Batch(List<Request> requests, ReplyTo<Amount[]> replyTo) {}

  @Test
  void nested_and_generic_reply_types_are_registered() throws CodecException {
    var types = MessageTypes.builder().register("batch", Batch.class).build();

    assertThat(types.encode(new Report(new Page<>(List.of(new Order("tea"))))).type())
        .isEqualTo("batch.Report");
    assertThat(types.encode(new Amount[] {new Amount(1)}).type()).isEqualTo("batch.Amount[]");
  }

  record Today(ReplyTo<DayOfWeek> replyTo) {}

  @Test
  void a_built_in_enum_keeps_the_alias_that_a_program_gives_it() throws CodecException {
    var asReply = MessageTypes.builder().register("today", Today.class).build();
    var explicit = MessageTypes.builder().register("day", DayOfWeek.class).build();

    assertThat(asReply.encode(DayOfWeek.MONDAY).type()).isEqualTo("today.DayOfWeek");
    assertThat(explicit.encode(DayOfWeek.MONDAY).type()).isEqualTo("day");
    assertThat(MessageTypes.standard().encode(DayOfWeek.MONDAY).type()).isEqualTo("DayOfWeek");
  }
}
