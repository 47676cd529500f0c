package io.roster.node.fleet.internal.mail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.common.base.Splitter;
import io.roster.worker.MissedTicks;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TickRuleTest {

  private static TickRule rule(String expression, String zone) {
    return TickRule.ofCron(expression, ZoneId.of(zone), MissedTicks.LATEST);
  }

  private static long millis(String time) {
    return OffsetDateTime.parse(time).toInstant().toEpochMilli();
  }

  /** Each time is the tick after the one before it. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      0 9 1 * *      | Europe/Berlin | 2027-02-01T09:00:00.001+01 2027-03-01T09:00+01 2027-04-01T09:00+02
      0 9 1 * ?      | Asia/Kolkata  | 2027-02-01T08:59:59.999+05:30 2027-02-01T09:00+05:30
      */20 * * ? * ? | UTC           | 2027-12-31T23:59:40Z 2028-01-01T00:00Z 2028-01-01T00:00:20Z
      0 0 31 * *     | UTC           | 2027-01-31T00:00Z 2027-03-31T00:00Z 2027-05-31T00:00Z
      0 0 L * *      | UTC           | 2028-01-31T00:00Z 2028-02-29T00:00Z 2028-03-31T00:00Z
      0 0 29 feb *   | UTC           | 2096-02-29T00:00Z 2104-02-29T00:00Z
      0 0 * * FRI#2  | UTC           | 2027-01-01T00:00Z 2027-01-08T00:00Z 2027-02-12T00:00Z
      0 0 * * FRIL   | UTC           | 2027-01-01T00:00Z 2027-01-29T00:00Z 2027-02-26T00:00Z
      0 0 * 2 MON#5  | UTC           | 2016-02-29T00:00Z 2044-02-29T00:00Z
      # the skipped hour
      30 2 * * *     | Europe/Berlin | 2027-03-27T02:30+01 2027-03-28T03:00+02 2027-03-29T02:30+02
      0,30 2,3 * * * | Europe/Berlin | 2027-03-28T01:00+01 2027-03-28T03:00+02 2027-03-28T03:30+02
      30 * * * *     | Europe/Berlin | 2027-03-28T01:30+01 2027-03-28T03:30+02
      0 9 * * *      | Pacific/Apia  | 2011-12-29T09:00-10 2011-12-31T00:00+14 2011-12-31T09:00+14
      # the repeated hour
      30 2 * * *     | Europe/Berlin | 2027-10-30T02:30+02 2027-10-31T02:30+02 2027-11-01T02:30+01
      30 2 * * *     | Europe/Berlin | 2027-10-31T02:10+01 2027-11-01T02:30+01
      0 0-22 * * *   | Europe/Berlin | 2027-10-31T02:00+02 2027-10-31T03:00+01
      0 3 * * *      | Europe/Berlin | 2027-10-31T02:00+01 2027-10-31T03:00+01
      0 * * * *      | Europe/Berlin | 2027-10-31T02:00+02 2027-10-31T02:00+01 2027-10-31T03:00+01
      """)
  void ticks_follow_the_calendar_and_daylight_saving(String expression, String zone, String times) {
    List<Long> expected = Splitter.on(' ').splitToStream(times).map(TickRuleTest::millis).toList();

    assertThat(
            Stream.iterate(expected.getFirst(), rule(expression, zone)::tickAfter)
                .limit(expected.size())
                .map(Instant::ofEpochMilli))
        .isEqualTo(expected.stream().map(Instant::ofEpochMilli).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"0-23", "*/1", "0/1", "0-23/1", "12-23,0-11", "*/2,1-23/2", "?"})
  void all_hours_tick_alike_however_they_are_written(String hours) {
    for (String night : List.of("2027-03-28T00:00Z", "2027-10-31T00:00Z")) {
      TickRule star = rule("*/15 * * * *", "Europe/Berlin");
      TickRule other = rule("*/15 " + hours + " * * *", "Europe/Berlin");

      assertThat(Stream.iterate(millis(night), other::tickAfter).limit(16))
          .isEqualTo(Stream.iterate(millis(night), star::tickAfter).limit(16).toList());
    }
  }

  /** A node of the third release reads only fields. */
  @ParameterizedTest
  @CsvSource({
    "@hourly, 0 * * * *",
    "@daily, 0 0 * * *",
    "' @Midnight ', 0 0 * * *",
    "@weekly, 0 0 * * 0",
    "@monthly, 0 0 1 * *",
    "@yearly, 0 0 1 1 *",
    "@ANNUALLY, 0 0 1 1 *"
  })
  void a_macro_is_stored_as_its_fields(String macro, String fields) {
    assertThat(rule(macro, "UTC")).isEqualTo(rule(fields, "UTC"));
  }

  @Test
  void every_range_of_week_days_has_its_days() {
    for (int from = 0; from <= 7; from++) {
      for (int to = 0; to <= 7; to++) {
        var days =
            IntStream.rangeClosed(from, to < from ? to + 7 : to).mapToObj(it -> it % 7).toList();
        List<Long> expected =
            LocalDate.of(2027, 1, 1)
                .datesUntil(LocalDate.of(2027, 4, 1))
                .filter(it -> days.contains(it.getDayOfWeek().getValue() % 7))
                .map(it -> Duration.ofDays(it.toEpochDay()).toMillis())
                .toList();
        TickRule rule = rule("0 0 * * " + from + "-" + to, "UTC");

        assertThat(Stream.iterate(expected.getFirst(), rule::tickAfter).limit(expected.size()))
            .as(rule.cron())
            .isEqualTo(expected);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "monthly",
        "@reboot",
        "@every 5m",
        "@daily 9",
        "0 9 1 *",
        "0 0 9 1 * * 2030",
        "60 9 1 * *",
        "0 24 * * *",
        "0 9 0 * *",
        "0 9 30 2 *",
        "*/0 * * * *",
        "0 9 1 * MON",
        "0 9 15,L * *",
        "0 9 31W * *",
        "0 9 * * */2",
        "0 9 * * L",
        "0 9 * * 8",
        "0 9 * * 1#6",
        "0 9 1 NOV-FEB *",
        "0 1,22-2/2 * * *",
        "0 9 1,,2 * *",
        "0 9|10 * * *",
        "L 9 * * *",
        "0 9 1 L *",
        "0 9 * * \0",
        "0 99999999999 * * *"
      })
  void a_bad_or_ambiguous_expression_is_refused(String expression) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> rule(expression, "UTC"))
        .withMessageContaining("got: \"" + expression + "\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"* * * * * *", "30 2 * * *", "0 9 L * *"})
  void the_latest_tick_is_found_after_any_outage(String expression) {
    TickRule rule = rule(expression, "Europe/Berlin");
    long first = rule.tickAfter(millis("2027-01-01T00:00Z"));
    for (long outage = 0; outage < Duration.ofDays(3_650).toMillis(); outage = 3 * outage + 1) {
      long latest = rule.latestTick(first, first + outage);

      assertThat(latest).isEqualTo(rule.tickAfter(latest - 1)).isBetween(first, first + outage);
      assertThat(rule.tickAfter(latest)).isGreaterThan(first + outage);
    }
  }
}
