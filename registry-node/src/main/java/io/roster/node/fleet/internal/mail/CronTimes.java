package io.roster.node.fleet.internal.mail;

import static com.google.common.base.Preconditions.checkArgument;

import com.cronutils.model.Cron;
import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.field.CronFieldName;
import com.cronutils.model.field.expression.And;
import com.cronutils.model.field.expression.Between;
import com.cronutils.model.field.expression.Every;
import com.cronutils.model.field.expression.FieldExpression;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.cache.CacheBuilder;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The times that match a cron expression. The library sees only local times, so the rules for
 * daylight saving are all here.
 */
final class CronTimes {

  private static final int CHARS_MAX = 255;
  private static final int FIELDS = 6;
  private static final int HOUR = 2;
  private static final int DAY_OF_MONTH = 3;
  private static final int DAY_OF_WEEK = 5;

  // The library accepts more, but computes wrong days for "15,L", "31W" and steps in the week.
  private static final Pattern MONTH_DAYS = Pattern.compile("(?i)L|[\\d*,/-]+");
  private static final Pattern WEEK_DAYS = Pattern.compile("(?i)(\\d|[A-Z]{3})(L|#[1-5])|[^L#/]+");

  private static final CronParser PARSER =
      new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.SPRING53));
  private static final Map<String, CronTimes> PARSED =
      CacheBuilder.newBuilder().maximumSize(1_000).<String, CronTimes>build().asMap();

  private final ExecutionTime times;
  private final boolean isEveryHour;

  private CronTimes(List<String> fields) {
    Cron cron = PARSER.parse(String.join(" ", fields));
    cron.retrieveFieldsAsMap()
        .forEach(
            (name, field) ->
                checkArgument(
                    name == CronFieldName.DAY_OF_WEEK || ascends(field.getExpression()),
                    "a range must begin with its lower end"));
    times = ExecutionTime.forCron(cron);
    isEveryHour = hasEveryHour(fields.get(HOUR));
  }

  private static boolean hasEveryHour(String field) {
    var hours = ExecutionTime.forCron(PARSER.parse("0 0 " + field + " * * *"));
    ZonedDateTime midnight = LocalDate.of(2000, 1, 1).atStartOfDay(ZoneOffset.UTC);
    return IntStream.range(0, 24).mapToObj(midnight::withHour).allMatch(hours::isMatch);
  }

  /** The fields of a macro such as {@code @daily}. Any other expression stays as it is. */
  static String expand(String expression) {
    return switch (Ascii.toLowerCase(expression.strip())) {
      case "@hourly" -> "0 * * * *";
      case "@daily", "@midnight" -> "0 0 * * *";
      case "@weekly" -> "0 0 * * 0";
      case "@monthly" -> "0 0 1 * *";
      case "@yearly", "@annually" -> "0 0 1 1 *";
      default -> expression;
    };
  }

  /** Throws {@link IllegalArgumentException} unless the expression matches some time. */
  static CronTimes of(String expression) {
    checkArgument(
        expression.length() <= CHARS_MAX,
        "expected a cron expression of at most %s characters, got: %s",
        CHARS_MAX,
        expression.length());
    return PARSED.computeIfAbsent(expression, CronTimes::parse);
  }

  private static CronTimes parse(String expression) {
    var fields =
        new ArrayList<>(
            Splitter.on(CharMatcher.whitespace())
                .omitEmptyStrings()
                .splitToList(expression.replace('?', '*')));
    if (fields.size() == FIELDS - 1) {
      fields.addFirst("0");
    }
    try {
      checkArgument(
          fields.size() == FIELDS,
          "it needs five fields, six with the second, or a macro from @hourly to @yearly");
      // Unix would take the days that match either field, and Spring those that match both.
      checkArgument(
          fields.get(DAY_OF_MONTH).equals("*") || fields.get(DAY_OF_WEEK).equals("*"),
          "the day of the month or the day of the week must be *");
      checkArgument(
          MONTH_DAYS.matcher(fields.get(DAY_OF_MONTH)).matches(),
          "the day of the month takes numbers, or L alone");
      checkArgument(
          WEEK_DAYS.matcher(fields.get(DAY_OF_WEEK)).matches(),
          "the day of the week takes no step, and L or # only after a single day");
      var parsed = new CronTimes(fields);
      var _ = parsed.nextLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
      return parsed;
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(
          "expected a cron expression such as \"0 9 1 * *\", got: \"%s\": %s"
              .formatted(expression, e.getMessage()),
          e);
    }
  }

  /** The library would leave out a part of a range such as "NOV-FEB". */
  private static boolean ascends(FieldExpression part) {
    return switch (part) {
      case And list -> list.getExpressions().stream().allMatch(CronTimes::ascends);
      case Every steps -> ascends(steps.getExpression());
      case Between range ->
          range.getFrom().getValue() instanceof Integer from
              && range.getTo().getValue() instanceof Integer to
              && from <= to;
      default -> true;
    };
  }

  /** The first time after {@code millis}. */
  long after(long millis, ZoneId zone) {
    Instant time = Instant.ofEpochSecond(Math.floorDiv(millis, 1_000));
    return (isEveryHour ? nextInAnyHour(time, zone.getRules()) : nextOnce(time, zone))
        .toEpochMilli();
  }

  /** Searches each span between two changes of the offset in turn. */
  private Instant nextInAnyHour(Instant time, ZoneRules rules) {
    Instant start = time.plusSeconds(1);
    while (true) {
      ZoneOffset offset = rules.getOffset(start);
      Instant found =
          nextLocal(LocalDateTime.ofInstant(start.minusSeconds(1), offset)).toInstant(offset);
      ZoneOffsetTransition change = rules.nextTransition(start);
      if (change == null || found.isBefore(change.getInstant())) {
        return found;
      }
      start = change.getInstant();
    }
  }

  private Instant nextOnce(Instant time, ZoneId zone) {
    LocalDateTime local = LocalDateTime.ofInstant(time, zone);
    ZoneOffsetTransition overlap = zone.getRules().getTransition(local);
    if (overlap != null && !time.isBefore(overlap.getInstant())) {
      local = overlap.getDateTimeBefore().minusSeconds(1);
    }
    LocalDateTime found = nextLocal(local);
    ZoneOffsetTransition change = zone.getRules().getTransition(found);
    return change != null && change.isGap() ? change.getInstant() : found.atZone(zone).toInstant();
  }

  private LocalDateTime nextLocal(LocalDateTime time) {
    return times
        .nextExecution(time.atZone(ZoneOffset.UTC))
        .orElseThrow(() -> new IllegalArgumentException("it matches no time"))
        .toLocalDateTime();
  }
}
