package io.roster.net.internal.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuantitiesTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "90s",
        "90S",
        "90 s",
        "90sec",
        "90 Seconds",
        "1m30s",
        "1M30S",
        "1m 30s",
        "1min30sec",
        "1 minute 30 seconds",
        "1.5m",
        "0.025h",
        "PT90S",
        "PT1M30S",
        "pt1m30s",
        "90000ms",
        "90000",
        "'90s'",
        " 90s\r"
      })
  void a_duration_has_many_spellings(String text) {
    assertThat(Quantities.duration(text, ChronoUnit.MILLIS)).hasSeconds(90);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          5M      | can mean months
          P1M     | without weeks, months or years
          1,500s  | a duration such as
          1,5s    | a duration such as
          1m30    | a duration such as
          1:30    | a duration such as
          1y      | a duration such as
          s       | a duration such as
          ''      | a duration such as
          """)
  void an_unclear_duration_is_refused(String text, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Quantities.duration(text, ChronoUnit.MILLIS))
        .withMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"999999d", "P999999D", "1e99s"})
  void a_huge_duration_fits_in_nanoseconds(String text) {
    assertThat(Quantities.duration(text, ChronoUnit.MILLIS))
        .isEqualTo(Duration.ofNanos(Long.MAX_VALUE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"1000000", "+1000000", "1_000_000", "1000000.0", "1e6", "1E+06", "\"1000000\" "})
  void a_whole_number_has_many_spellings(String text) {
    assertThat(Quantities.wholeInt(text)).isEqualTo(1_000_000);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0.5         | got: 0.5
          1,5         | got: 1,5
          100k        | got: 100k
          100.000     | ambiguous
          1_0.000     | ambiguous
          100,000     | only _ may separate digits
          1.000.000   | only _ may separate digits
          4294967297  | out of range
          1e99        | out of range
          """)
  void a_number_is_never_rounded_or_wrapped(String text, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Quantities.wholeInt(text))
        .withMessageContainingAll("expected a whole number", message);
  }

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, Long.MAX_VALUE})
  void every_long_is_a_whole_number(long number) {
    assertThat(Quantities.wholeNumber(Long.toString(number))).isEqualTo(number);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          16MiB       | 16777216
          16 mib      | 16777216
          16Mi        | 16777216
          16M         | 16777216
          16_777_216  | 16777216
          16MB        | 16000000
          16 mb       | 16000000
          0.5GiB      | 536870912
          """)
  void a_size_has_the_units_of_hocon_in_any_case(String text, long bytes) {
    assertThat(Quantities.bytes(text)).isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0,5GiB", "16,777,216", "100.000", "0.5", "16XB", ""})
  void an_unclear_size_is_refused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Quantities.bytes(text))
        .withMessageContaining(text);
  }
}
