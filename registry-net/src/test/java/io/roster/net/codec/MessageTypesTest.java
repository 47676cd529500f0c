package io.roster.net.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.WireFormat;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(60)
class MessageTypesTest {

  private static final ProcessSystem SYSTEM = ProcessSystem.local("codec");
  private static final NodeId NODE = new NodeId(new NodeName("n1"), 77);

  enum Colour {
    RED,
    GREEN,
    BLUE
  }

  record Everything(
      boolean flag,
      byte small,
      short shorter,
      char letter,
      int number,
      long large,
      float single,
      double twice,
      String text,
      UUID id,
      Instant at,
      Duration lasting,
      Colour colour) {}

  record Boxes(
      List<String> names,
      Set<Integer> numbers,
      Map<String, List<Long>> table,
      Optional<String> maybe,
      Optional<Optional<Integer>> twice,
      List<Optional<Colour>> colours,
      List<List<String>> nested,
      Map<ProcessName, Pid> owners) {}

  record Addresses(Pid pid, Ref ref, Alias alias, Named named, NodeId node, Destination to) {}

  record Tree(String label, List<Tree> children) {}

  record Holder(Object anything, List<Object> more) {}

  record Generic<T>(T value) {}

  sealed interface Shape {
    record Circle(double radius) implements Shape {}

    record Square(double side) implements Shape {}

    sealed interface Odd extends Shape {
      record Blob() implements Odd {}
    }
  }

  record Drawing(List<Shape> shapes) {}

  record Ask(String question, ReplyTo<String> replyTo) {}

  record Positive(int value) {
    Positive {
      if (value <= 0) {
        throw new IllegalArgumentException("expected a positive value, got: " + value);
      }
    }
  }

  record Reason(ExitReason reason) {}

  final MessageTypes types =
      MessageTypes.builder()
          .register("everything", Everything.class)
          .register("boxes", Boxes.class)
          .register("addresses", Addresses.class)
          .register("tree", Tree.class)
          .register("holder", Holder.class)
          .register("generic", Generic.class)
          .register("shape", Shape.class)
          .register("drawing", Drawing.class)
          .register("ask", Ask.class)
          .register("positive", Positive.class)
          .register("colour", Colour.class)
          .register("reason", Reason.class)
          .register("proto-pid", io.roster.proto.identity.Pid.class)
          .build();

  @AfterAll
  static void stop() {
    SYSTEM.close();
  }

  private Object roundTrip(Object message) throws CodecException {
    var encoded = types.encode(message);
    return types.decode(encoded.type(), encoded.value(), alias -> ReplyTo.of(SYSTEM, alias));
  }

  static Stream<Object> messages() {
    return Stream.concat(plainValues(), records());
  }

  private static Stream<Object> plainValues() {
    return Stream.of(
        "text",
        "grüße 😀 " + "x".repeat(1000),
        "",
        true,
        -1,
        0,
        Long.MIN_VALUE,
        3.5,
        'x',
        (byte) -7,
        UUID.randomUUID(),
        Instant.ofEpochSecond(-5, 999_999_999),
        Duration.ofNanos(-1),
        List.of("a", 1, List.of(2L)),
        Map.of("k", 1, "l", List.of()),
        Set.of("only"),
        Optional.of("there"),
        Optional.empty(),
        new Pid(NODE, 5),
        Colour.GREEN);
  }

  private static Stream<Object> records() {
    var pid = new Pid(NODE, 5);
    var named = new Named(new ProcessName("shop"), NODE.name());
    return Stream.of(
        new Everything(
            true,
            (byte) -128,
            (short) -300,
            'ü',
            Integer.MIN_VALUE,
            Long.MAX_VALUE,
            -0f,
            Double.NaN,
            "text",
            new UUID(1, 2),
            Instant.EPOCH,
            Duration.ZERO,
            Colour.BLUE),
        new Everything(
            false,
            (byte) 0,
            (short) 0,
            (char) 0,
            0,
            0,
            0f,
            0d,
            "",
            new UUID(0, 0),
            Instant.MAX,
            Duration.ofDays(1),
            Colour.RED),
        new Boxes(
            List.of("", "b"),
            Set.of(0, -1, 1),
            Map.of("x", List.of(1L, 0L), "", List.of()),
            Optional.of(""),
            Optional.of(Optional.of(0)),
            List.of(Optional.empty(), Optional.of(Colour.RED)),
            List.of(List.of(), List.of("a")),
            Map.of(new ProcessName("n"), pid)),
        new Boxes(
            List.of(),
            Set.of(),
            Map.of(),
            Optional.empty(),
            Optional.of(Optional.empty()),
            List.of(),
            List.of(),
            Map.of()),
        new Addresses(pid, new Ref(NODE, 1), new Alias(NODE, 2), named, NODE, named),
        new Addresses(pid, new Ref(NODE, 1), new Alias(NODE, 2), named, NODE, pid),
        new Tree("root", List.of(new Tree("leaf", List.of()), new Tree("", List.of()))),
        new Holder(new Tree("t", List.of()), List.of(1, "two", pid)),
        new Generic<>("value"),
        new Shape.Circle(1),
        new Shape.Odd.Blob(),
        new Drawing(List.of(new Shape.Circle(2), new Shape.Square(3), new Shape.Odd.Blob())),
        new Reason(new ExitReason.NameConflict(new ProcessName("n"), pid)),
        new Reason(ExitReason.normal()),
        io.roster.proto.identity.Pid.newBuilder().setSerial(9).build());
  }

  @ParameterizedTest
  @MethodSource("messages")
  void a_message_survives_a_round_trip(Object message) throws Exception {
    assertThat(roundTrip(message)).isEqualTo(message);
  }

  @Test
  void bytes_survive_a_round_trip() throws Exception {
    assertThat((byte[]) roundTrip(new byte[] {1, 2, 3})).containsExactly(1, 2, 3);
  }

  @Test
  void a_reply_handle_is_encoded_as_its_alias() throws Exception {
    var alias = new Alias(NODE, 9);

    var encoded = types.encode(new Ask("why", ReplyTo.of(SYSTEM, alias)));
    var back = (Ask) types.decode(encoded.type(), encoded.value(), a -> ReplyTo.of(SYSTEM, a));

    assertThat(encoded.replyTo()).contains(alias);
    assertThat(back.replyTo().alias()).isEqualTo(alias);
  }

  @Test
  void an_identity_has_the_form_of_its_protobuf_message() throws Exception {
    var encoded = types.encode(new Pid(NODE, 300));

    var pid = io.roster.proto.identity.Pid.parseFrom(encoded.value());

    assertThat(pid.getSerial()).isEqualTo(300);
    assertThat(pid.getNode().getName()).isEqualTo("n1");
    assertThat(pid.getNode().getIncarnation()).isEqualTo(77);
  }

  @Test
  void no_class_name_crosses_the_wire() throws Exception {
    var encoded = types.encode(new Holder(new Tree("t", List.of()), List.of()));

    assertThat(encoded.value().toStringUtf8()).doesNotContain("io.roster").doesNotContain("Tree");
  }

  @Test
  void an_immutable_collection_stays_immutable() throws Exception {
    @SuppressWarnings("unchecked")
    var list = (List<Object>) roundTrip(List.of("a"));

    assertThatThrownBy(() -> list.add("b")).isInstanceOf(UnsupportedOperationException.class);
  }

  @Nested
  class Refusals {

    private CodecException encoding(Object message) {
      return catchThrowableOfType(CodecException.class, () -> types.encode(message));
    }

    private CodecException decoding(String alias, ByteString bytes) {
      return catchThrowableOfType(
          CodecException.class, () -> types.decode(alias, bytes, a -> ReplyTo.of(SYSTEM, a)));
    }

    @Test
    void a_type_that_is_not_registered_is_refused() {
      assertThat(encoding(new Object()).kind()).isEqualTo(Kind.UNKNOWN_TYPE);
    }

    @Test
    void an_alias_that_is_not_registered_is_refused() {
      var refusal = decoding("java.lang.Runtime", ByteString.EMPTY);

      assertThat(refusal.kind()).isEqualTo(Kind.UNKNOWN_TYPE);
      assertThat(refusal).hasMessageContaining("got: \"java.lang.Runtime\"");
    }

    @Test
    @SuppressWarnings("NullAway") // the case under test
    void null_is_refused_with_the_component() {
      var refusal = encoding(new Tree(null, List.of()));

      assertThat(refusal.kind()).isEqualTo(Kind.NOT_ENCODABLE);
      assertThat(refusal).hasMessageContaining("Tree.label").hasMessageContaining("got: null");
    }

    @Test
    void a_constructor_that_throws_makes_the_message_malformed() {
      var refusal = decoding("positive", ByteString.EMPTY);

      assertThat(refusal.kind()).isEqualTo(Kind.MALFORMED);
      assertThat(refusal).hasMessageContaining("expected a positive value, got: 0");
    }

    @Test
    void the_error_names_a_missing_required_component() {
      assertThat(decoding("everything", ByteString.EMPTY)).hasMessageContaining("Everything.id");
    }

    @Test
    void a_lone_surrogate_is_refused() {
      assertThat(encoding("\ud800").kind()).isEqualTo(Kind.NOT_ENCODABLE);
    }

    @Test
    void encoding_refuses_deep_nesting() {
      var tree = new Tree("leaf", List.of());
      for (int depth = 0; depth < 100; depth++) {
        tree = new Tree("t", List.of(tree));
      }

      assertThat(encoding(tree).kind()).isEqualTo(Kind.LIMIT);
    }

    @Test
    void decoding_refuses_deep_nesting() throws Exception {
      var tree = ByteString.EMPTY;
      for (int depth = 0; depth < 100; depth++) {
        var parent = new WireWriter();
        parent.tag(2, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        parent.bytes(tree.toByteArray());
        tree = parent.toByteString();
      }

      assertThat(decoding("tree", tree).kind()).isEqualTo(Kind.LIMIT);
    }

    @Test
    void both_sides_refuse_more_elements_than_the_limit() throws Exception {
      var most = types.encode(Collections.nCopies(WireReader.ELEMENTS_MAX, 0)).value();
      var oneMore = most.concat(types.encode(List.of(0)).value());

      assertThat(encoding(Collections.nCopies(WireReader.ELEMENTS_MAX + 1, 0)).kind())
          .isEqualTo(Kind.LIMIT);
      assertThat(decoding("list", oneMore).kind()).isEqualTo(Kind.LIMIT);
    }

    @Test
    void both_sides_refuse_keys_with_colliding_hash_codes() throws Exception {
      var pairs = IntStream.range(0, 300).mapToObj(i -> List.of(i, -31 * i)).toList();
      var map = pairs.stream().collect(Collectors.toMap(pair -> pair, List::size));
      var entries = ByteString.EMPTY;
      for (var pair : pairs) {
        entries = entries.concat(types.encode(Map.of(pair, 2)).value());
      }

      assertThat(encoding(Set.copyOf(pairs)).kind()).isEqualTo(Kind.LIMIT);
      assertThat(encoding(map).kind()).isEqualTo(Kind.LIMIT);
      assertThat(decoding("set", types.encode(pairs).value()).kind()).isEqualTo(Kind.LIMIT);
      assertThat(decoding("map", entries).kind()).isEqualTo(Kind.LIMIT);
      assertThat(roundTrip(Set.copyOf(pairs.subList(0, 200)))).isInstanceOf(Set.class);
    }

    @Test
    void both_sides_refuse_a_huge_number() throws Exception {
      var digits = new byte[70_000];
      digits[0] = 1;

      assertThat(encoding(new BigDecimal(new BigInteger(digits))).kind()).isEqualTo(Kind.LIMIT);
      assertThat(decoding("BigInteger", types.encode(digits).value()).kind()).isEqualTo(Kind.LIMIT);
    }

    @Test
    void an_unknown_variant_is_an_unknown_type() throws Exception {

      var bytes = ByteString.copyFrom(new byte[] {10, 4, 'S', 't', 'a', 'r', 18, 0});

      assertThat(decoding("shape", bytes).kind()).isEqualTo(Kind.UNKNOWN_TYPE);
    }
  }
}
