package io.roster.node.common.internal.json;

import com.google.common.base.CaseFormat;
import com.google.common.base.Splitter;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Duration;
import com.google.protobuf.FieldMask;
import com.google.protobuf.ListValue;
import com.google.protobuf.NullValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import java.math.BigDecimal;
import java.time.Instant;

/** Reads the special forms that Protobuf's standard JSON has for some of its own types. */
final class WellKnownTypes {

  private static final Instant EARLIEST = Instant.parse("0001-01-01T00:00:00Z");
  private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59.999999999Z");
  private static final long SECONDS_MAX = 315_576_000_000L;

  private WellKnownTypes() {}

  static Timestamp timestamp(JsonField field) {
    var time = (Instant) JsonTimes.read(Instant.class, field);
    if (time.isBefore(EARLIEST) || time.isAfter(LATEST)) {
      throw field.expected("a time in the years 1 to 9999");
    }
    return Timestamp.newBuilder()
        .setSeconds(time.getEpochSecond())
        .setNanos(time.getNano())
        .build();
  }

  /** Unlike in Java, the seconds and the nanoseconds have the same sign. */
  static Duration duration(JsonField field) {
    String what = "a duration in seconds, such as 1.5s";
    String text = field.text(what).strip();
    if (!text.matches("-?\\d{1,18}(\\.\\d{1,9})?s")) {
      throw field.expected(what);
    }
    var seconds = new BigDecimal(text.substring(0, text.length() - 1));
    if (seconds.abs().longValue() > SECONDS_MAX) {
      throw field.expected("a duration of at most 10,000 years");
    }
    return Duration.newBuilder()
        .setSeconds(seconds.longValue())
        .setNanos(seconds.remainder(BigDecimal.ONE).movePointRight(9).intValueExact())
        .build();
  }

  static FieldMask fieldMask(JsonField field) {
    var mask = FieldMask.newBuilder();
    String paths = field.text("paths separated by commas");
    for (String path : Splitter.on(',').trimResults().omitEmptyStrings().split(paths)) {
      mask.addPaths(CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_UNDERSCORE, path));
    }
    return mask.build();
  }

  static Struct struct(JsonField field) {
    var struct = Struct.newBuilder();
    field.members().forEach((key, json) -> struct.putFields(key, value(field.member(key, json))));
    return struct.build();
  }

  static ListValue list(JsonField field) {
    var list = ListValue.newBuilder();
    field.items().forEach(item -> list.addValues(value(item)));
    return list.build();
  }

  static Value value(JsonField field) {
    var value = Value.newBuilder();
    switch (field.json()) {
      case JsonObject _ -> value.setStructValue(struct(field));
      case JsonArray _ -> value.setListValue(list(field));
      case JsonPrimitive it when it.isBoolean() -> value.setBoolValue(it.getAsBoolean());
      case JsonPrimitive it when it.isString() -> value.setStringValue(it.getAsString());
      case JsonPrimitive _ -> value.setNumberValue(JsonScalars.anyNumber(field).doubleValue());
      default -> value.setNullValue(NullValue.NULL_VALUE);
    }
    return value.build();
  }
}
