package io.roster.net.codec;

import static io.roster.net.wire.IdentityWire.NO_REPLIES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.TypeToken;
import io.roster.core.identity.Alias;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import java.lang.reflect.Type;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A reply is read as the type that its caller has declared, whatever the sender calls it. */
@Timeout(60)
class ReplyIdentityTest {

  record Total(long count) {}

  enum Level {
    LOW,
    HIGH
  }

  record Page<T>(List<T> items) {}

  record Report(Page<Total> totals, Page<Level> levels) {}

  sealed interface Found<T> {
    record One<T>(T value) implements Found<T> {}

    record None<T>() implements Found<T> {}
  }

  record Old(
      ReplyTo<Report> report,
      ReplyTo<Map<Level, Total>> map,
      ReplyTo<Found<Total>> found,
      ReplyTo<Page<Total>> page) {}

  record Sum(long sum, String appended) {}

  enum Grade {
    LOW,
    HIGH
  }

  record Slice<T>(List<T> items) {}

  record Summary(Slice<Sum> sums, Slice<Grade> grades) {}

  sealed interface Match<T> {
    record One<T>(T value) implements Match<T> {}

    record None<T>() implements Match<T> {}
  }

  record Renamed(
      ReplyTo<Summary> report,
      ReplyTo<Map<Grade, Sum>> map,
      ReplyTo<Match<Sum>> found,
      ReplyTo<Slice<Sum>> page) {}

  private static final Total TOTAL = new Total(3);
  private static final Sum SUM = new Sum(3, "");
  private static final MessageTypes OLD = types("shop", Old.class).build();
  private static final MessageTypes RENAMED = types("shop", Renamed.class).build();

  private static MessageTypes.Builder types(String alias, Class<?> message) {
    return MessageTypes.builder().register(alias, message);
  }

  /** Sends the reply, and also stores and loads it. */
  private static Object read(MessageTypes from, Object reply, MessageTypes by, Type declared)
      throws CodecException {
    Encoded sent = from.encode(reply);
    Object read = by.decodeReply(sent.type(), sent.value(), declared, NO_REPLIES);
    assertThat(load(from, reply, by, declared)).isEqualTo(read);
    return read;
  }

  private static Object load(MessageTypes from, Object reply, MessageTypes by, Type declared)
      throws CodecException {
    return LayoutChangesTest.local(by)
        .loadReply(LayoutChangesTest.local(from).pack(reply), declared, NO_REPLIES::replyTo);
  }

  private static <A, B> void assertSame(A old, TypeToken<A> oldType, B now, TypeToken<B> newType)
      throws CodecException {
    assertThat(read(OLD, old, RENAMED, newType.getType())).isEqualTo(now);
    assertThat(read(RENAMED, now, OLD, oldType.getType())).isEqualTo(old);
    assertThat(read(OLD, old, OLD, oldType.getType())).isEqualTo(old);
  }

  @Test
  void a_renamed_reply_is_read_in_both_directions() throws CodecException {
    assertSame(TOTAL, new TypeToken<>() {}, SUM, new TypeToken<>() {});
    assertSame(Level.HIGH, new TypeToken<>() {}, Grade.HIGH, new TypeToken<>() {});
    assertSame(
        new Level[] {Level.HIGH},
        new TypeToken<>() {},
        new Grade[] {Grade.HIGH},
        new TypeToken<>() {});
  }

  @Test
  @SuppressWarnings("JdkObsolete") // it is the queue that travels as a list
  void renamed_type_arguments_are_read_by_their_position() throws CodecException {
    assertSame(
        Map.of(Level.HIGH, List.of(Optional.of(TOTAL))),
        new TypeToken<Map<Level, List<Optional<Total>>>>() {},
        Map.of(Grade.HIGH, List.of(Optional.of(SUM))),
        new TypeToken<Map<Grade, List<? extends Optional<Sum>>>>() {});
    assertSame(
        new LinkedList<>(List.of(TOTAL)),
        new TypeToken<Queue<Total>>() {},
        new LinkedList<>(List.of(SUM)),
        new TypeToken<Queue<Sum>>() {});
    assertSame(
        new Report(new Page<>(List.of(TOTAL)), new Page<>(List.of(Level.HIGH))),
        new TypeToken<>() {},
        new Summary(new Slice<>(List.of(SUM)), new Slice<>(List.of(Grade.HIGH))),
        new TypeToken<>() {});
    assertSame(
        new Found.One<>(TOTAL),
        new TypeToken<Found<Total>>() {},
        new Match.One<>(SUM),
        new TypeToken<Match<Sum>>() {});
  }

  @WireName("Total")
  record Namesake(String text) {}

  record Swapped(ReplyTo<Sum> sum, ReplyTo<Namesake> other) {}

  @Test
  void another_class_may_take_the_former_name_of_a_reply() throws CodecException {
    assertThat(read(OLD, TOTAL, types("shop", Swapped.class).build(), Sum.class)).isEqualTo(SUM);
  }

  record Audit(ReplyTo<Total> total) {}

  sealed interface Event permits Done, Failed {}

  sealed interface Outcome permits Done, Skipped {}

  record Done(long count) implements Event, Outcome {}

  record Failed() implements Event {}

  record Skipped() implements Outcome {}

  record AskDone(ReplyTo<Done> to) {}

  record AskEvent(ReplyTo<Event> to) {}

  record AskOutcome(ReplyTo<Outcome> to) {}

  private static void assertBothWays(
      Object reply, Class<?> declared, MessageTypes.Builder one, MessageTypes.Builder other)
      throws CodecException {
    assertThat(read(one.build(), reply, other.build(), declared)).isEqualTo(reply);
    assertThat(read(other.build(), reply, one.build(), declared)).isEqualTo(reply);
  }

  @Test
  void a_reply_may_get_another_user_or_an_alias_of_its_own() throws CodecException {
    var old = types("shop", Old.class);

    assertBothWays(
        TOTAL, Total.class, old, types("audit", Audit.class).register("shop", Old.class));
    assertBothWays(
        TOTAL, Total.class, old, types("total", Total.class).register("shop", Old.class));
  }

  @Test
  void a_reply_may_become_a_variant_and_a_variant_a_reply() throws CodecException {
    var done = new Done(3);

    assertBothWays(
        done,
        Done.class,
        types("a", AskDone.class),
        types("a", AskDone.class).register("events", Event.class));
    assertBothWays(
        done,
        Event.class,
        types("a", AskEvent.class),
        types("a", AskEvent.class).register("b", AskDone.class));
    assertBothWays(
        done,
        Event.class,
        types("a", AskEvent.class),
        types("b", AskOutcome.class).register("a", AskEvent.class));
  }

  record Name(String text, String title) {}

  record Person(String first, String last) {}

  sealed interface Answer {
    record Label(String text, String title) implements Answer {}
  }

  record AskName(ReplyTo<Name> to) {}

  record AskPerson(ReplyTo<Person> to) {}

  record AskLabel(ReplyTo<Answer.Label> to) {}

  @Test
  void a_reply_that_has_become_a_variant_of_another_name_is_refused() throws CodecException {
    var old = types("a", AskName.class).build();
    var now = types("a", AskLabel.class).register("answers", Answer.class).build();
    var renamed = types("a", AskPerson.class).build();
    Encoded sent = now.encode(new Answer.Label("Ada", ""));

    assertThatThrownBy(() -> old.decodeReply(sent.type(), sent.value(), Name.class, NO_REPLIES))
        .hasMessageContainingAll("Name", "\"Label\"", "@WireName");
    for (String last : List.of("Lovelace", "hi", "")) {
      assertThat(read(renamed, new Person("Ada", last), old, Name.class))
          .isEqualTo(new Name("Ada", last));
    }
  }

  @Test
  void a_value_without_a_declared_type_stays_readable_when_its_class_gets_another_user()
      throws CodecException {
    var shared = types("audit", Audit.class).register("shop", Old.class).build();
    var explicit = types("total", Total.class).register("shop", Old.class).build();

    assertThat(read(OLD, TOTAL, shared, Object.class)).isEqualTo(TOTAL);
    assertThat(read(OLD, TOTAL, explicit, Object.class)).isEqualTo(TOTAL);
    assertThatThrownBy(() -> read(OLD, TOTAL, RENAMED, Object.class))
        .hasMessage("expected a registered message type, got: \"shop.Total\"");
  }

  @Test
  void a_built_in_alias_goes_before_the_declared_type() throws CodecException {
    assertThat(read(OLD, "text", OLD, Total.class)).isEqualTo("text");
  }

  record Ratio(double value) {}

  @Test
  void a_stored_reply_that_the_declared_type_would_misread_is_refused() {
    Type ratios = new TypeToken<List<Ratio>>() {}.getType();

    assertThatThrownBy(() -> load(OLD, TOTAL, RENAMED, Ratio.class))
        .hasMessageStartingWith("Ratio.value: was stored with the type");
    assertThatThrownBy(() -> load(OLD, List.of(TOTAL), RENAMED, ratios))
        .hasMessageContaining("Ratio.value: was stored with the type");
  }

  sealed interface Odd<T> {
    record Bounded<T extends Event>(T event) implements Odd<T> {}

    record Nest<T>(T value, Optional<Nest<List<T>>> deeper) implements Odd<T> {}
  }

  sealed interface Fixed<T> {
    record Count(long count) implements Fixed<Long> {}
  }

  record AskOdd(ReplyTo<Odd<Done>> odd, ReplyTo<Fixed<Long>> fixed) {}

  @Test
  void bounded_recursive_and_fixed_type_arguments_are_read_as_they_are_written()
      throws CodecException {
    var types = types("odd", AskOdd.class).build();
    var done = new Done(3);
    var nest = new Odd.Nest<>(done, Optional.of(new Odd.Nest<>(List.of(done), Optional.empty())));
    Type odd = new TypeToken<Odd<Done>>() {}.getType();
    Type fixed = new TypeToken<Fixed<Long>>() {}.getType();

    assertThat(read(types, new Odd.Bounded<>(done), types, odd)).isEqualTo(new Odd.Bounded<>(done));
    assertThat(read(types, nest, types, odd)).isEqualTo(nest);
    assertThat(read(types, new Fixed.Count(3), types, fixed)).isEqualTo(new Fixed.Count(3));
  }

  record Two(ReplyTo<Total> first, Optional<ReplyTo<Level>> second) {}

  record Wrapper(Object inner) {}

  @Test
  void the_declared_type_is_that_of_the_handle_which_gets_the_reply() {
    var node = new NodeId(new NodeName("a"), 1);
    try (var system = ProcessSystem.builder(node).build()) {
      var first = new Alias(node, 1);
      var second = new Alias(node, 2);
      Object request = new Two(ReplyTo.of(system, first), Optional.of(ReplyTo.of(system, second)));
      for (int level = 1; level < 8; level++) {
        request = new Wrapper(request);
      }

      assertThat(OLD.replyTypeOf(request, first)).isEqualTo(Total.class);
      assertThat(OLD.replyTypeOf(request, second)).isEqualTo(Level.class);
      assertThat(OLD.replyTypeOf(request, new Alias(node, 3))).isEqualTo(Object.class);
      assertThat(OLD.replyTypeOf(new Wrapper(request), first)).isEqualTo(Object.class);
    }
  }
}
