package io.roster.net.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.roster.net.codec.internal.Scalars;
import io.roster.net.codec.internal.layout.LayoutCheck;
import io.roster.net.codec.internal.layout.LayoutFormat;
import io.roster.net.codec.internal.type.IdentityCodecs;
import io.roster.net.codec.internal.type.JdkValues;
import io.roster.net.codec.internal.type.PrimitiveArrays;
import io.roster.net.internal.codec.LocalCodec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes of a layout. Stores keep them, so the expected bytes here must never change. */
@Timeout(60)
class LayoutFormatTest {

  record Account(String owner, long balance) {}

  record Numbered(@Field(300) boolean late, @Field(2) Optional<String> early) {}

  enum Status {
    OPEN,
    CLOSED
  }

  sealed interface Event permits Paid, Noted {}

  record Paid(Account payer) implements Event {}

  record Noted() implements Event {}

  @SuppressWarnings("ArrayRecordComponent") // the case under test
  record Bank(
      Account own,
      Map<String, Account> accounts,
      Status status,
      Status[] history,
      Event last,
      List<Bank> branches) {}

  private final LocalCodec<CodecException> local = LayoutChangesTest.local(MessageTypes.standard());

  private static ByteString hex(String text) {
    return ByteString.fromHex(text.replace(" ", ""));
  }

  static Stream<Arguments> layouts() {
    return Stream.of(
        Arguments.of(Long.class, "01 08 02"),
        Arguments.of(String.class, "01 08 05"),
        Arguments.of(BigDecimal.class, "01 08 59"),
        Arguments.of(Object.class, "01 47"),
        Arguments.of(Timestamp.class, "01 4f"),
        Arguments.of(Instant.class, "01 57"),
        Arguments.of(Account.class, "01 11 e67c05 1ffe02"),
        Arguments.of(Numbered.class, "01 12 02ce4b45 ac021f9500"),
        Arguments.of(
            Bank.class,
            "01 31 f6617f01 9eacbf02 651c3f03 704b3f04 a9a07f05 d16fbf00"
                + " 11 e67c05 1ffe02" // Account
                + " 10 05 7f01" // the map's entry
                + " 13 6e10 8a62" // Status
                + " 08 bf03" // the array
                + " 14 0c4f7f06 04067f07" // Event
                + " 01" // Noted
                + " 09 5b997f01" // Paid
                + " 00")); // the guard, which release 7 has not written
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("layouts")
  void a_layout_has_fixed_bytes(Type type, String expected) throws IOException {
    ByteString layout = local.layoutOf(type);

    assertThat(HexFormat.of().formatHex(layout.toByteArray())).isEqualTo(expected.replace(" ", ""));
    assertThat(LayoutFormat.write(LayoutFormat.read(layout))).isEqualTo(layout);
  }

  @Test
  void every_built_in_type_has_a_fixed_code() {
    String codes =
        Stream.of(
                Scalars.BY_TYPE, IdentityCodecs.BY_TYPE, PrimitiveArrays.BY_TYPE, JdkValues.BY_TYPE)
            .<Class<?>>flatMap(types -> types.keySet().stream())
            .map(type -> type.getSimpleName() + "=" + codeOf(type))
            .sorted()
            .collect(Collectors.joining(" "));

    assertThat(codes)
        .isEqualTo(
            "Alias=15 BigDecimal=25 BigInteger=24 Boolean=0 Byte=2 Character=1 Currency=39"
                + " Date=38 Double=4 Duration=11 Float=3 Instant=10 Integer=2 LocalDate=26"
                + " LocalDateTime=28 LocalTime=27 Locale=41 Long=2 MonthDay=37 Named=16 NodeId=12"
                + " NodeName=5 OffsetDateTime=30 OffsetTime=29 OptionalDouble=43 OptionalInt=42"
                + " OptionalLong=42 Period=34 Pid=13 ProcessName=5 Ref=14 ReplyTo=15 Short=2"
                + " String=5 URI=40 UUID=7 Year=35 YearMonth=36 ZoneId=32 ZoneOffset=33"
                + " ZonedDateTime=31 boolean[]=17 byte[]=6 char[]=19 double[]=23 float[]=22"
                + " int[]=20 long[]=21 short[]=18");
  }

  private int codeOf(Class<?> type) {
    ByteString layout = local.layoutOf(type);
    assertThat(layout.size()).as("bytes for %s", type).isLessThanOrEqualTo(3);
    if (layout.byteAt(1) == 0x08) {
      return layout.byteAt(2) & 0x3f;
    }
    return ((layout.byteAt(1) & 0x7f) >> 3) | (layout.size() == 3 ? layout.byteAt(2) << 4 : 0);
  }

  @Test
  void a_state_without_a_layout_is_not_checked() {
    assertThatCode(() -> local.checkLayout(Bank.class, ByteString.EMPTY))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "02 08 02", // a later format
        "01",
        "01 05", // an unknown kind
        "01 08 3e", // an unknown type
        "01 ff7f",
        "01 08 c2", // an unknown presence
        "01 08 3f01", // a missing definition
        "01 08 3fffffffff0f",
        "01 f8ffffff0f 02", // more members than bytes
        "01 47 01"
      })
  void a_damaged_layout_is_refused(String layout) {
    assertThatThrownBy(() -> local.checkLayout(Long.class, hex(layout)))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("damaged or from a later release");
  }

  @Test
  void a_truncated_layout_is_refused() {
    ByteString layout = local.layoutOf(Bank.class);

    for (int size = 1; size < layout.size() - 1; size++) { // the guard may be missing
      ByteString start = layout.substring(0, size);
      assertThatThrownBy(() -> local.checkLayout(Bank.class, start))
          .isInstanceOf(CodecException.class);
    }
  }

  @Test
  void no_changed_byte_causes_another_exception() {
    ByteString layout = local.layoutOf(Bank.class);
    int refused = 0;

    for (int change = 0; change < layout.size() * 256; change++) {
      byte[] bytes = layout.toByteArray();
      bytes[change / 256] = (byte) change;
      try {
        local.checkLayout(Bank.class, ByteString.copyFrom(bytes));
      } catch (CodecException e) {
        refused++;
      }
    }

    assertThat(refused).isPositive();
  }

  @Test
  void a_layout_is_computed_once() {
    assertThat(local.layoutOf(Bank.class)).isSameAs(local.layoutOf(Bank.class));
  }

  @Test
  void only_the_latest_accepted_layouts_are_remembered() throws CodecException {
    var check = new LayoutCheck("long", MessageTypes.standard().codecOf(Long.class).body());
    List<ByteString> renamed =
        IntStream.rangeClosed(0, LayoutCheck.ACCEPTED_MAX)
            .mapToObj(hash -> hex("01 09 %04x02".formatted(hash)))
            .toList();
    ByteString text = local.layoutOf(String.class);

    for (ByteString layout : renamed) {
      check.requireReadable(layout);
    }
    assertThatThrownBy(() -> check.requireReadable(text)).isInstanceOf(CodecException.class);

    assertThat(renamed.stream().filter(check::remembers))
        .containsExactlyElementsOf(renamed.subList(1, renamed.size()));
    assertThat(check.remembers(text)).isFalse();
  }
}
