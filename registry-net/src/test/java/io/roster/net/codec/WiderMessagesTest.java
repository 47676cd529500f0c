package io.roster.net.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.net.codec.WiderMessages.Origin;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.wire.IdentityWire;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Old code reads a message of newer code. */
class WiderMessagesTest {

  record Old(List<String> tags) {}

  record New(List<String> tags, String note) {}

  private final MessageTypes old = MessageTypes.builder().register("m", Old.class).build();

  private static Encoded sent(String note) throws CodecException {
    var message = new New(new ArrayList<>(List.of("a")), note);
    return MessageTypes.builder().register("m", New.class).build().encode(message);
  }

  private Old received() throws CodecException {
    return (Old) old.decode("m", sent("x").value(), IdentityWire.NO_REPLIES);
  }

  @Test
  void a_message_and_its_copy_leave_as_they_came_but_an_equal_one_does_not() throws CodecException {
    Old message = received();
    Object copy = LayoutChangesTest.local(old).isolate(message);

    assertThat(copy).isNotSameAs(message);
    assertThat(old.encodeToSend(message, false).encoded()).isEqualTo(sent("x"));
    assertThat(old.encodeToSend(copy, false).encoded()).isEqualTo(sent("x"));
    assertThat(old.encodeToSend(new Old(message.tags()), false).encoded()).isEqualTo(sent(""));
  }

  @Test
  void a_message_that_was_changed_in_place_leaves_as_it_is_now() throws CodecException {
    Old message = received();

    message.tags().add("b");

    assertThat(old.encodeToSend(message, false).encoded()).isEqualTo(old.encode(message));
  }

  @Test
  void an_instance_that_a_codec_shares_takes_no_value_from_one_message_to_another()
      throws CodecException {
    var shared = new StringBuilder();
    var types =
        MessageTypes.builder()
            .codec("m", StringBuilder.class, Old.class, _ -> new Old(List.of("a")), _ -> shared)
            .build();
    var newer =
        MessageTypes.builder()
            .codec(
                "m", StringBuilder.class, New.class, _ -> new New(List.of("a"), "x"), _ -> shared)
            .build();

    assertThat(types.decode("m", newer.encode(shared).value(), IdentityWire.NO_REPLIES))
        .isSameAs(shared);

    assertThat(types.encodeToSend(shared, false).encoded()).isEqualTo(types.encode(shared));
  }

  record OldStock(Map<Old, Long> counts, Set<Old> kinds) {}

  record NewStock(Map<New, Long> counts, Set<New> kinds) {}

  @Test
  void keys_that_differ_only_in_an_unknown_component_are_refused_unless_they_are_stored()
      throws CodecException {
    var reader = MessageTypes.builder().register("s", OldStock.class).build();
    var writer = MessageTypes.builder().register("s", NewStock.class).build();
    var red = new New(List.of(), "red");
    var blue = new New(List.of(), "blue");
    var keys = new NewStock(Map.of(red, 1L, blue, 1L), Set.of());
    var elements = new NewStock(Map.of(red, 1L), Set.of(red, blue));
    var distinct = new NewStock(Map.of(red, 1L), Set.of(blue));
    var none = IdentityWire.NO_REPLIES;
    var plain = new Old(List.of());

    assertThatThrownBy(() -> reader.decode("s", writer.encode(keys).value(), none))
        .hasMessageContainingAll("OldStock.counts", "expected 2 different keys, got 1");
    assertThatThrownBy(() -> reader.decode("s", writer.encode(elements).value(), none))
        .hasMessageContainingAll("OldStock.kinds", "a component that this code does not know");
    assertThat(reader.decode("s", writer.encode(distinct).value(), none))
        .isEqualTo(new OldStock(Map.of(plain, 1L), Set.of(plain)));
    var stored = LayoutChangesTest.local(writer).pack(keys);
    assertThat(LayoutChangesTest.local(reader).loadMessage(stored, none::replyTo))
        .isEqualTo(new OldStock(Map.of(plain, 1L), Set.of()));
  }

  record Tagged(Old other, Set<String> tags) {}

  record NewTagged(New other, List<String> tags) {}

  @Test
  void an_unknown_component_beside_a_set_does_not_refuse_its_repeated_elements()
      throws CodecException {
    var reader = MessageTypes.builder().register("s", Tagged.class).build();
    var writer = MessageTypes.builder().register("s", NewTagged.class).build();
    var sent = writer.encode(new NewTagged(new New(List.of(), "red"), List.of("a", "a")));

    assertThat(reader.decode("s", sent.value(), IdentityWire.NO_REPLIES))
        .isEqualTo(new Tagged(new Old(List.of()), Set.of("a")));
  }

  @Test
  void the_bytes_of_a_reply_leave_only_as_a_reply() throws CodecException {
    Object reply = old.decodeReply("m", sent("x").value(), Old.class, IdentityWire.NO_REPLIES);

    assertThat(old.encodeToSend(reply, true).encoded()).isEqualTo(sent("x"));
    assertThat(old.encodeToSend(reply, false).encoded()).isEqualTo(sent(""));
  }

  @Test
  void the_bytes_of_a_client_stay_marked_and_the_oldest_are_forgotten() throws CodecException {
    var wider = new WiderMessages(15_000);
    Encoded large = sent("x".repeat(10_000));
    var messages = new ArrayList<Object>();
    for (int i = 0; i < 2; i++) {
      var in = new WireReader(large.value(), IdentityWire.NO_REPLIES, WireReader.Source.MESSAGE);
      messages.add(wider.read("m", old.codecOf(Old.class).body(), in, Origin.CLIENT));
    }

    assertThat(wider.outbound(messages.getFirst(), sent(""), false))
        .isEqualTo(new Encoded.Outbound(sent(""), false));
    assertThat(wider.outbound(messages.getLast(), sent(""), false))
        .isEqualTo(new Encoded.Outbound(large, true));
  }
}
