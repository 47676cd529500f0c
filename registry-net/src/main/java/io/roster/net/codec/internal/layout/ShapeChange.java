package io.roster.net.codec.internal.layout;

import com.google.common.collect.Comparators;
import io.roster.net.codec.internal.CollectionShape;
import io.roster.net.codec.internal.EnumCodec;
import io.roster.net.codec.internal.Scalars;
import io.roster.net.codec.internal.Shape;
import io.roster.net.codec.internal.Slots;
import io.roster.net.codec.internal.ValueCodec;
import io.roster.net.codec.internal.layout.TypeUse.Harm;
import io.roster.net.codec.internal.type.ArrayCodec;
import io.roster.net.codec.internal.type.ConvertedCodec;
import io.roster.net.codec.internal.type.PrimitiveArrays;
import io.roster.net.codec.internal.type.RecordCodec;
import io.roster.net.codec.internal.type.SealedCodec;
import io.roster.net.codec.internal.type.WrapperCodec;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Judges a change of one component's type, without looking into the user's classes. A layout is too
 * coarse for that: it accepts a change that fails only for some values, as {@code long} to {@code
 * int} does, and a deploy must be safe for all.
 */
final class ShapeChange {

  /** Each type holds all values of those before it. */
  private static final List<List<Object>> WIDENINGS =
      List.of(
          List.of(Scalars.BYTE, Scalars.SHORT, Scalars.INT, Scalars.LONG),
          List.of(OptionalInt.class, OptionalLong.class));

  private enum Count {
    ALWAYS_WRITTEN,
    UNLESS_DEFAULT,
    OPTIONAL,
    MANY,
    DISTINCT
  }

  private ShapeChange() {}

  static Harm harmOf(Shape before, Shape now) {
    return Comparators.max(
        harmOf(countOf(before), countOf(now)), harmOf(valueOf(before), valueOf(now)));
  }

  private static Harm harmOf(Count before, Count now) {
    if (before == now) {
      return Harm.NONE;
    }
    boolean isMany = now == Count.MANY || now == Count.DISTINCT;
    return switch (before) {
      case ALWAYS_WRITTEN -> isMany ? Harm.OLD_FAILS : Harm.OLD_FAILS_ON_NEW_VALUES;
      case OPTIONAL -> isMany ? Harm.OLD_FAILS : Harm.NEW_FAILS;
      case DISTINCT -> isMany ? Harm.OLD_FAILS_ON_NEW_VALUES : Harm.NEW_FAILS;
      // A zero would become empty, and a set would drop repeated elements.
      case UNLESS_DEFAULT, MANY -> Harm.NEW_FAILS;
    };
  }

  private static Harm harmOf(@Nullable ValueCodec before, @Nullable ValueCodec now) {
    Object from = builtInOf(before);
    Object to = builtInOf(now);
    if (Objects.equals(from, to)) {
      return Harm.NONE;
    }
    if (before == null || from == null || to == null) {
      return Harm.NEW_FAILS;
    }
    BuiltInType type = BuiltInType.of(before);
    boolean isText =
        type != null && type != BuiltInType.BYTES && type.isReadableAs(BuiltInType.STRING);
    boolean isWider =
        (isText && to == Scalars.STRING)
            || WIDENINGS.stream()
                .anyMatch(it -> it.contains(from) && it.indexOf(from) < it.indexOf(to));
    return isWider ? Harm.OLD_FAILS_ON_NEW_VALUES : Harm.NEW_FAILS;
  }

  private static Count countOf(Shape shape) {
    return switch (shape) {
      case Shape.Single(ValueCodec codec) ->
          codec.absent().isPresent() ? Count.UNLESS_DEFAULT : Count.ALWAYS_WRITTEN;
      case Shape.AtMostOne unused -> Count.OPTIONAL;
      case CollectionShape it ->
          Set.class.isAssignableFrom(it.declared()) || Map.class.isAssignableFrom(it.declared())
              ? Count.DISTINCT
              : Count.MANY;
    };
  }

  /** The codec of the value or the elements, behind any codecs of the user. Null for a map. */
  private static @Nullable ValueCodec valueOf(Shape shape) {
    ValueCodec codec =
        switch (shape) {
          case Shape.Single it -> it.codec();
          case Shape.AtMostOne it -> it.codec();
          case CollectionShape it -> it.entry() == null ? it.keys() : null;
        };
    while (codec instanceof ConvertedCodec converted && !converted.isBuiltIn()) {
      codec = converted.form();
    }
    return codec;
  }

  /** Equal in both builds for the same built-in type. Null for a type with a definition. */
  private static @Nullable Object builtInOf(@Nullable ValueCodec codec) {
    if (codec instanceof ConvertedCodec converted) {
      return converted.type();
    }
    return codec == null || codec instanceof Enum ? codec : BuiltInType.of(codec);
  }

  /** Whether a reader accepts bytes that lack the component. */
  static boolean hasDefault(Shape shape) {
    return !(shape instanceof Shape.Single(ValueCodec codec)) || codec.whenMissing().isPresent();
  }

  /** Whether the component has a value that leaves no field in the bytes. */
  static boolean canBeUnwritten(Shape shape) {
    return !(shape instanceof Shape.Single(ValueCodec codec))
        || (codec.absent().isPresent()
            && !(codec instanceof ArrayCodec || codec instanceof PrimitiveArrays));
  }

  /** The type much as it is declared. */
  static String label(Shape shape) {
    return switch (shape) {
      case Shape.Single(ValueCodec codec) -> label(codec);
      case Shape.AtMostOne(ValueCodec codec) -> "Optional<" + label(codec) + ">";
      case CollectionShape it -> {
        Slots entry = it.entry();
        String values = entry == null ? "" : ", " + label(entry.get(1).shape);
        yield it.declared().getSimpleName() + "<" + label(it.keys()) + values + ">";
      }
    };
  }

  static String label(ValueCodec codec) {
    return switch (codec) {
      case RecordCodec it -> it.type().getSimpleName();
      case SealedCodec it -> it.type().getSimpleName();
      case EnumCodec it -> it.type().getSimpleName();
      case ConvertedCodec it ->
          it.type().getSimpleName() + (it.isBuiltIn() ? "" : " as " + label(it.form()));
      case WrapperCodec it -> label(it.shape());
      case ArrayCodec it -> label(((CollectionShape) it.shape()).keys()) + "[]";
      case Scalars it when it != Scalars.UNIQUE_ID -> it.name().toLowerCase(Locale.ROOT);
      default -> Objects.requireNonNull(BuiltInType.of(codec)).label();
    };
  }
}
