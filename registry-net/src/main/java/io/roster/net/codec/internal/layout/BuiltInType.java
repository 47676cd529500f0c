package io.roster.net.codec.internal.layout;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import io.roster.net.codec.internal.Scalars;
import io.roster.net.codec.internal.ValueCodec;
import io.roster.net.codec.internal.type.ConvertedCodec;
import io.roster.net.codec.internal.type.DynamicCodec;
import io.roster.net.codec.internal.type.IdentityCodecs;
import io.roster.net.codec.internal.type.PrimitiveArrays;
import io.roster.net.codec.internal.type.ProtobufCodec;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The types that a {@link StateLayout} describes with one byte. Types that read each other's values
 * share a constant. The ordinal is stored, so only append, up to 63 constants.
 */
enum BuiltInType implements StateLayout.Target {
  BOOLEAN(Scalars.BOOLEAN),
  CHAR(Scalars.CHAR),
  INTEGER(Scalars.BYTE, Scalars.SHORT, Scalars.INT, Scalars.LONG),
  FLOAT(Scalars.FLOAT),
  DOUBLE(Scalars.DOUBLE),
  STRING(Scalars.STRING, Scalars.NODE_NAME, Scalars.PROCESS_NAME),
  BYTES(Scalars.BYTES),
  UUID(Scalars.UNIQUE_ID),
  OBJECT,
  PROTOBUF_MESSAGE,
  INSTANT(IdentityCodecs.INSTANT),
  DURATION(IdentityCodecs.DURATION),
  NODE_ID(IdentityCodecs.NODE_ID),
  PID(IdentityCodecs.PID),
  REF(IdentityCodecs.REF),
  ALIAS(IdentityCodecs.ALIAS, IdentityCodecs.REPLY),
  NAMED(IdentityCodecs.NAMED),
  BOOLEAN_ARRAY(PrimitiveArrays.BOOLEANS),
  SHORT_ARRAY(PrimitiveArrays.SHORTS),
  CHAR_ARRAY(PrimitiveArrays.CHARS),
  INT_ARRAY(PrimitiveArrays.INTS),
  LONG_ARRAY(PrimitiveArrays.LONGS),
  FLOAT_ARRAY(PrimitiveArrays.FLOATS),
  DOUBLE_ARRAY(PrimitiveArrays.DOUBLES),
  BIG_INTEGER(BigInteger.class),
  BIG_DECIMAL(BigDecimal.class),
  LOCAL_DATE(LocalDate.class),
  LOCAL_TIME(LocalTime.class),
  LOCAL_DATE_TIME(LocalDateTime.class),
  OFFSET_TIME(OffsetTime.class),
  OFFSET_DATE_TIME(OffsetDateTime.class),
  ZONED_DATE_TIME(ZonedDateTime.class),
  ZONE_ID(ZoneId.class),
  ZONE_OFFSET(ZoneOffset.class),
  PERIOD(Period.class),
  YEAR(Year.class),
  YEAR_MONTH(YearMonth.class),
  MONTH_DAY(MonthDay.class),
  DATE(Date.class),
  CURRENCY(Currency.class),
  URI(java.net.URI.class),
  LOCALE(Locale.class),
  OPTIONAL_INTEGER(OptionalInt.class, OptionalLong.class),
  OPTIONAL_DOUBLE(OptionalDouble.class);

  private static final ImmutableMap<Object, BuiltInType> BY_SOURCE = bySource();

  @SuppressWarnings("ImmutableEnumChecker") // enum constants and classes
  private final ImmutableList<Object> sources;

  BuiltInType(Object... sources) {
    this.sources = ImmutableList.copyOf(sources);
  }

  private static ImmutableMap<Object, BuiltInType> bySource() {
    var types = ImmutableMap.<Object, BuiltInType>builder();
    for (BuiltInType type : values()) {
      type.sources.forEach(source -> types.put(source, type));
    }
    return types.buildOrThrow();
  }

  /** Null for a type that the user has defined. */
  static @Nullable BuiltInType of(ValueCodec codec) {
    return switch (codec) {
      case DynamicCodec dynamic -> OBJECT;
      case ProtobufCodec protobuf -> PROTOBUF_MESSAGE;
      case ConvertedCodec converted ->
          converted.isBuiltIn() ? BY_SOURCE.get(converted.type()) : null;
      default -> BY_SOURCE.get(codec);
    };
  }

  /** Whether a stored value of this type keeps its meaning as {@code other}, if it decodes. */
  boolean isReadableAs(BuiltInType other) {
    return this == other
        || isSameAs(other)
        || other.isSameAs(this)
        || (this == ZONED_DATE_TIME && other == OFFSET_DATE_TIME);
  }

  /**
   * An equal encoding is not enough: a {@code long} of milliseconds also decodes as a {@code
   * LocalDate}. These texts are refused if they do not parse.
   */
  private boolean isSameAs(BuiltInType plain) {
    return switch (this) {
      case ZONE_ID, CURRENCY, URI -> plain == STRING;
      case STRING, PROTOBUF_MESSAGE -> plain == BYTES;
      case OBJECT, INSTANT, DURATION -> plain == PROTOBUF_MESSAGE;
      default -> false;
    };
  }

  /** The components of a record with the same encoding and meaning. Empty if there is none. */
  List<BuiltInType> parts() {
    return switch (this) {
      case NAMED -> List.of(STRING, STRING);
      case BIG_DECIMAL -> List.of(BIG_INTEGER, INTEGER);
      case LOCAL_DATE_TIME -> List.of(LOCAL_DATE, LOCAL_TIME);
      case OFFSET_TIME -> List.of(LOCAL_TIME, ZONE_OFFSET);
      case OFFSET_DATE_TIME -> List.of(LOCAL_DATE, LOCAL_TIME, ZONE_OFFSET);
      case ZONED_DATE_TIME -> List.of(LOCAL_DATE, LOCAL_TIME, ZONE_OFFSET, ZONE_ID);
      case OPTIONAL_INTEGER -> List.of(INTEGER);
      case OPTIONAL_DOUBLE -> List.of(DOUBLE);
      default -> List.of();
    };
  }

  /** Whether this is an array whose bytes are also a packed collection of {@code element}. */
  boolean isPacked(StateLayout.Target element) {
    return switch (this) {
      case BOOLEAN_ARRAY -> element == BOOLEAN;
      case FLOAT_ARRAY -> element == FLOAT;
      case DOUBLE_ARRAY -> element == DOUBLE;
      default -> false;
    };
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
