package io.roster.node.common.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.roster.net.codec.MessageTypes;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON as people write it gives the value that they mean, or an error that names the field. */
class JsonBindingTest {

  record Line(String item, int count, Optional<String> note) {}

  record Box<T>(T content) {}

  record Wish(List<String> tags, boolean isGift) {
    Wish(@Nullable List<String> tags, boolean isGift) {
      this.tags = tags == null ? List.of() : tags;
      this.isGift = isGift;
    }
  }

  sealed interface Payment {}

  record Card(String number) implements Payment {}

  record Cash() implements Payment {}

  record Order(
      Optional<List<Line>> lines,
      Optional<Map<Integer, Short>> sizes,
      Optional<Box<Integer>> box,
      Optional<Payment> payment,
      OptionalInt tip) {}

  private static final Map<String, Class<?>> TYPES =
      Stream.<Class<?>>of(
              byte.class,
              short.class,
              int.class,
              long.class,
              float.class,
              double.class,
              boolean.class,
              char.class,
              int[].class,
              String.class,
              Object.class,
              BigInteger.class,
              UUID.class,
              Locale.class,
              DayOfWeek.class,
              Instant.class,
              ZonedDateTime.class,
              OffsetTime.class,
              LocalDate.class,
              LocalDateTime.class,
              Duration.class,
              Line.class,
              Order.class,
              Wish.class,
              Wish[].class)
          .collect(Collectors.toUnmodifiableMap(Class::getSimpleName, type -> type));

  private final JsonMessages messages = new JsonMessages(Map.of(), MessageTypes.standard());

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          int           | 2147483647                         | 2147483647
          int           | 2.0                                | 2
          int           | 1e3                                | 1000
          int           | " 12 "                             | 12
          long          | 9007199254740993                   | 9007199254740993
          Object        | 9007199254740993                   | 9007199254740993
          BigInteger    | 99999999999999999999               | 99999999999999999999
          double        | "1.5"                              | 1.5
          boolean       | "TRUE"                             | true
          String        | 1.50                               | 1.50
          DayOfWeek     | "monday"                           | MONDAY
          Locale        | "de-CH"                            | de_CH
          Instant       | "2026-03-04 12:15:30.5+02"         | 2026-03-04T10:15:30.500Z
          Instant       | "2026-03-04T10:15Z"                | 2026-03-04T10:15:00Z
          Instant       | "2026-03-04T10:15:30+0000"         | 2026-03-04T10:15:30Z
          Instant       | "2026-03-04T12:15:30,5+02"         | 2026-03-04T10:15:30.500Z
          Instant       | "2026-03-04T05:15:30-05:30"        | 2026-03-04T10:45:30Z
          Instant       | "2026-03-04T11:15+01:00[CET]"      | 2026-03-04T10:15:00Z
          Instant       | "+1000000000-12-31T23:59:59Z"      | +1000000000-12-31T23:59:59Z
          ZonedDateTime | "2026-10-25T02:30+01:00[CET]"      | 2026-10-25T02:30+01:00[CET]
          OffsetTime    | "10:15+0530"                       | 10:15+05:30
          LocalDateTime | "2026-03-04T10:15:30"              | 2026-03-04T10:15:30
          LocalDate     | "2026-03-04"                       | 2026-03-04
          Duration      | "PT90S"                            | PT1M30S
          Duration      | "1m30s"                            | PT1M30S
          """)
  void an_ordinary_form_gives_the_value(String type, String json, String value) {
    assertThat(read(type, json)).hasToString(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          Line      | {"item":"a","count":99999999999}      | at count: expected a whole number from
          Line      | {"item":"a","count":1.9}              | at count: expected a whole number
          Line      | {"item":"a","count":"n/a"}            | at count: expected a whole number
          Line      | {"item":"a","count":"1.000"}          | without a separator
          Line      | {"item":"a","count":"1,000"}          | at count: expected a whole number
          Line      | {"item":"a","count":null}             | at count: expected a value
          Line      | {"item":null,"count":1}               | at item: expected a value
          Line      | {"item":"a"}                          | expected the component count
          Line      | {"item":"a","count":1,"count":2}      | at count: expected this key once
          Line      | {"item":"a","count":1,"nite":"x"}     | at nite: expected one of the keys
          Line      | {“item”:“a”,“count”:1}                | straight double quotes
          Line      | {"item":"a","count":1} {}             | write one value
          Line      | {"item":"a","count":1,}               | or trailing commas
          Line      | {item:a,count:1}                      | straight double quotes
          Line      | {'item':'a','count':1}                | straight double quotes
          Line      | {"item":"a","count":1} // note        | without comments
          Object    | [{"a":{"b":1,"b":1}}]                 | at [0].a.b: expected this key once
          Line      | {"item" "a"}                          | a syntax error in line 1
          Line      | {"item":"a"                           | the end of the text
          Order     | {"lines":[{"item":"a","count":1.5}]}  | at lines[0].count: expected a whole
          Order     | {"lines":[{"item":"a"}]}              | at lines[0].count: expected the comp
          Order     | {"lines":[{"count":1}]}               | at lines[0].item: expected the comp
          Order     | {"sizes":{"1":70000}}                 | at sizes.1: expected a whole number
          Order     | {"sizes":{"1":1,"01":2}}              | at sizes.01: expected this key once
          Order     | {"box":{"content":1.9}}               | at box.content: expected a whole
          Order     | {"tip":4294967297}                    | at tip: expected a whole number
          Order     | {"payment":{"number":1}}              | one of [Card, Cash]
          byte      | 128                                   | from -128 to 127
          long      | 9223372036854775808                   | expected a whole number
          long      | 1e999999999                           | expected a whole number
          int[]     | [1,2.5]                               | at [1]: expected a whole number
          float     | 1e39                                  | in the range of a float
          double    | 1e-999                                | in the range of a double
          boolean   | "yes"                                 | one of [true, false]
          char      | "ab"                                  | one character
          UUID      | "1-2-3-4-5"                           | a UUID
          DayOfWeek | "Mon"                                 | one of [MONDAY
          Instant   | "2026-03-04T10:15:30"                 | a time with an offset
          Instant   | "2026/3/4 10:15 UTC"                  | such as 2026-03-04T10:15:30Z
          Instant   | "2026-02-30T10:15+01"                 | a time with an offset
          LocalDate | "2026/03/04"                          | a date such as
          Duration  | "1,5s"                                | a duration
          Instant   | 1772619330                            | a time with an offset
          LocalDate | "03/04/2026"                          | a date such as
          LocalDate | "2026-02-30"                          | a date such as
          Duration  | 30                                    | a duration
          Duration  | "999999d"                             | a duration
          """)
  void a_value_that_does_not_fit_is_refused(String type, String json, String error) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(type, json))
        .withMessageContaining(error);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"item\":\"zoë\",\"count\":2}",
        "{\"item\":\"zoë\",\"count\":2,\"note\":null}",
        "{\"item\":\"zoë\",\"count\":2,\"note\":null,\"extra\":1}",
        "\uFEFF{\r\n\t\"count\": \"2\",\r\n\t\"item\": \"zo\\u00eb\"\r\n}\r\n",
        "{ \"item\": \"zoë\", \"count\": 2.0 }"
      })
  void an_optional_may_be_omitted_in_any_spelling_of_the_record(String json) {
    assertThat(read("Line", json)).isEqualTo(new Line("zoë", 2, Optional.empty()));
  }

  @Test
  void a_constructor_may_replace_null_and_a_nested_flag_may_be_omitted() {
    var plain = new Wish(List.of(), false);

    assertThat(read("Wish", "{\"tags\":null,\"isGift\":false}")).isEqualTo(plain);
    assertThat((Wish[]) read("Wish[]", "[{}]")).containsExactly(plain);
  }

  @Test
  void a_state_is_shown_with_the_names_of_its_variants_and_with_any_number() {
    record Till(List<Payment> payments, Payment last, double mean, List<Float> sums) {}
    var till = new Till(List.of(new Cash()), new Card("4"), Double.NaN, List.of(1.5f, 1 / 0f));

    assertThat(messages.writeState(till).toString().replace('"', '\''))
        .isEqualTo(
            "{'payments':[{'Cash':{}}],'last':{'Card':{'number':'4'}},"
                + "'mean':'NaN','sums':[1.5,'Infinity']}");
  }

  @Test
  void nested_values_have_their_declared_types() {
    String json =
        "{\"lines\":[{\"item\":\"a\",\"count\":1}],\"sizes\":[[1,2]],\"box\":{\"content\":3},\"payment\":{\"Card\":{\"number\":\"42\"}}}";

    assertThat(read("Order", json))
        .isEqualTo(
            new Order(
                Optional.of(List.of(new Line("a", 1, Optional.empty()))),
                Optional.of(Map.of(1, (short) 2)),
                Optional.of(new Box<>(3)),
                Optional.of(new Card("42")),
                OptionalInt.empty()));
  }

  @Test
  void deep_nesting_is_refused() {
    assertThat(read("Object", "[".repeat(100) + "1" + "]".repeat(100))).isInstanceOf(List.class);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read("Object", "[".repeat(101) + "1" + "]".repeat(101)))
        .withMessageContaining("expected at most 100 nested values");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read("Object", "[".repeat(100_000)))
        .withMessageContaining("expected at most 100 nested values");
  }

  private Object read(String type, String json) {
    return messages.argument(type, Objects.requireNonNull(TYPES.get(type)), json);
  }
}
