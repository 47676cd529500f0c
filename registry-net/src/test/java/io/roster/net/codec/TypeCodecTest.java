package io.roster.net.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.TypeToken;
import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.server.ReplyTo;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Values of a declared type, which need no registration. */
@Timeout(60)
class TypeCodecTest {

  record Item(String name, List<Item> parts) {}

  record Page<T>(List<T> items, Optional<Page<T>> next) {}

  sealed interface Result<T> {}

  record Found<T>(T value) implements Result<T> {}

  record Missing<T>() implements Result<T> {}

  private final MessageTypes types = MessageTypes.standard();

  static Stream<Arguments> values() {
    return Stream.of(
        Arguments.of(Long.class, 0L),
        Arguments.of(String.class, "text"),
        Arguments.of(Item.class, new Item("car", List.of(new Item("door", List.of())))),
        Arguments.of(
            new TypeToken<Map<String, List<Item>>>() {}.getType(),
            Map.of("all", List.of(new Item("car", List.of())))),
        Arguments.of(
            new TypeToken<Page<Item>>() {}.getType(),
            new Page<>(List.of(new Item("car", List.of())), Optional.empty())),
        Arguments.of(
            new TypeToken<Result<Item>>() {}.getType(), new Found<>(new Item("car", List.of()))));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("values")
  void a_value_survives_a_round_trip(Type type, Object value) throws CodecException {
    var codec = types.codecOf(type);

    assertThat(codec.decode(codec.encode(value), TypeCodecTest::noReplies)).isEqualTo(value);
  }

  @Test
  void bytes_of_another_type_are_refused() {
    var codec = types.codecOf(Item.class);

    assertThatThrownBy(
            () -> codec.decode(ByteString.copyFromUtf8("no item"), TypeCodecTest::noReplies))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("Item");
  }

  @Test
  void an_unsupported_type_is_refused_when_its_codec_is_created() {
    assertThatThrownBy(() -> types.codecOf(new TypeToken<Map<String, Thread>>() {}.getType()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("got: java.lang.Thread");
  }

  private static ReplyTo<?> noReplies(Alias alias) {
    throw new AssertionError("expected no reply handle, got: " + alias);
  }
}
