package io.roster.net.codec.internal.type;

import com.google.common.primitives.Primitives;
import com.google.common.reflect.TypeToken;
import com.google.protobuf.MessageLite;
import io.roster.net.codec.Field;
import io.roster.net.codec.WireName;
import io.roster.net.codec.internal.CollectionShape;
import io.roster.net.codec.internal.EnumCodec;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.Scalars;
import io.roster.net.codec.internal.Shape;
import io.roster.net.codec.internal.Slots;
import io.roster.net.codec.internal.ValueCodec;
import io.roster.net.codec.internal.collection.CollectionKind;
import io.roster.net.internal.codec.Conversion;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Builds codecs from Java types by reflection. Not thread-safe.
 *
 * <p>The protobuf form of each type:
 *
 * <pre>
 * record                   a message; components numbered by Field, or from 1 as declared
 * sealed interface         { string variant = 1; bytes message = 2; }
 * Object, type variables   { string alias = 1; bytes message = 2; }
 * byte, short, int, long   sint64
 * char, boolean            uint32, bool
 * float, double, String    float, double, string
 * enum                     its ordinal
 * collection, Optional     a repeated or optional field; if nested, field 1 of a message
 * map                      repeated entries { key = 1; value = 2; }
 * array of objects         a message with the elements as field 1
 * array of primitives      bytes, little-endian, with a fixed width for each element
 * BigInteger               bytes in two's complement
 * BigDecimal               { unscaled value = 1; scale = 2; }
 * UUID                     16 bytes
 * LocalDate, LocalTime     sint64: the epoch day, the nanosecond of the day
 * Year, ZoneOffset, Date   sint64: the year, the seconds, the epoch millisecond
 * Instant, Duration        as google.protobuf.Timestamp and Duration
 * other dates and times    a message of their parts, in the order of ISO 8601
 * ZoneId, Currency,        string
 *   URI, Locale
 * OptionalInt and so on    a message with an optional field 1
 * Pid, Ref, Alias, NodeId  as in identity.proto
 * ReplyTo                  the reply alias
 * a generated message      itself
 * a class with a codec     its form
 * </pre>
 *
 * <p>Default values are not written. {@code Mark}s add what protobuf cannot express.
 */
public final class CodecFactory {

  /** Ends the refusal of a class that is no record. */
  public static final String OTHER_CLASSES =
      "; annotate a Kotlin data class with @JvmRecord, and register any other class, such as a"
          + " bean, with ModuleContext.codec instead of ModuleContext.message";

  private static final int NUMBER_MAX = (1 << 29) - 1;

  /** Reserved by protobuf. */
  private static final int RESERVED_MIN = 19_000;

  private static final int RESERVED_MAX = 19_999;

  private static final MethodType GETTER = MethodType.methodType(Object.class, Object.class);

  private final Map<Type, MessageBody> bodies = new HashMap<>();
  private final DynamicCodec dynamic;
  private final Map<Class<?>, Conversion> added;

  /** The type as which a generic record or sealed interface is encoded. */
  private final Function<ParameterizedType, Type> generics;

  /**
   * {@code added} has the codecs that the user has added.
   *
   * @param isGeneric whether type arguments are resolved, so that the items of a {@code Page<Item>}
   *     need no alias
   */
  public CodecFactory(DynamicCodec dynamic, Map<Class<?>, Conversion> added, boolean isGeneric) {
    this(dynamic, added, type -> isGeneric ? type : type.getRawType());
  }

  CodecFactory(
      DynamicCodec dynamic,
      Map<Class<?>, Conversion> added,
      Function<ParameterizedType, Type> generics) {
    this.added = added;
    this.dynamic = dynamic;
    this.generics = generics;
  }

  /** The codec of {@code type} as a top-level message. {@code where} prefixes error messages. */
  public MessageBody body(Type type, String where) {
    return switch (shape(type, where)) {
      case Shape.Single(MessageBody body) -> body;
      case Shape other -> new WrapperCodec(other);
    };
  }

  private Shape shape(Type type, String where) {
    return switch (type) {
      case ParameterizedType mark when Aliased.isMark(mark) ->
          new Shape.Single(dynamic.expecting(Aliased.unmark(mark)));
      case ParameterizedType generic when generic.getRawType() instanceof Class<?> raw ->
          collection(raw, generic.getActualTypeArguments(), where)
              .orElseGet(() -> new Shape.Single(value(raw, generics.apply(generic), where)));
      case Class<?> raw ->
          collection(raw, new Type[] {Object.class, Object.class}, where)
              .orElseGet(() -> new Shape.Single(value(raw, raw, where)));
      case GenericArrayType array ->
          new Shape.Single(array(array.getGenericComponentType(), where));
      case TypeVariable<?> variable -> shape(variable.getBounds()[0], where);
      case WildcardType wildcard -> shape(wildcard.getUpperBounds()[0], where);
      default -> throw unsupported(type, where);
    };
  }

  private Optional<Shape> collection(Class<?> raw, Type[] arguments, String where) {
    if (raw == Optional.class) {
      return Optional.of(new Shape.AtMostOne(element(arguments[0], where)));
    }
    Optional<CollectionKind> kind = CollectionKind.defaultFor(raw, true);
    if (kind.isEmpty() || added.containsKey(raw)) {
      return Optional.empty();
    }
    ValueCodec keys = element(arguments[0], where);
    if ((raw == EnumSet.class || raw == EnumMap.class) && !(keys instanceof EnumCodec)) {
      throw unsupported(raw, where);
    }
    ValueCodec values = kind.get().isMap ? element(arguments[1], where) : null;
    return Optional.of(new CollectionShape(raw, keys, values));
  }

  /** The class of an {@code Object[]} or a {@code T[]} is known only from its value. */
  private ValueCodec array(Type component, String where) {
    if (Aliased.isMark(component)) {
      return dynamic.expecting(TypeToken.of(Aliased.unmark(component)).getRawType().arrayType());
    }
    Class<?> raw = TypeToken.of(component).getRawType();
    return raw == Object.class ? dynamic : new ArrayCodec(raw, element(component, where));
  }

  /** A nested collection is wrapped in a message. */
  private ValueCodec element(Type type, String where) {
    return switch (shape(type, where)) {
      case Shape.Single(ValueCodec codec) -> codec;
      case Shape nested -> new WrapperCodec(nested);
    };
  }

  private ValueCodec value(Class<?> type, Type full, String where) {
    if (type == Object.class) {
      return dynamic;
    }
    if (added.containsKey(type)) {
      return converted(added.get(type), false, where);
    }
    if (JdkValues.BY_TYPE.containsKey(type)) {
      return converted(JdkValues.BY_TYPE.get(type), true, where);
    }
    var scalar = Scalars.BY_TYPE.get(Primitives.wrap(type));
    if (scalar != null) {
      return scalar;
    }
    var identity = IdentityCodecs.BY_TYPE.get(type);
    if (identity != null) {
      return identity;
    }
    if (type.isEnum()) {
      return new EnumCodec(type);
    }
    if (type.isArray()) {
      var primitives = PrimitiveArrays.BY_TYPE.get(type);
      return primitives != null ? primitives : array(type.getComponentType(), where);
    }
    return message(type, full, where);
  }

  private ValueCodec converted(Conversion conversion, boolean isBuiltIn, String where) {
    return new ConvertedCodec(conversion, element(conversion.form(), where), isBuiltIn);
  }

  private MessageBody message(Class<?> type, Type full, String where) {
    var known = bodies.get(full);
    if (known != null) {
      return known;
    }
    if (MessageLite.class.isAssignableFrom(type)) {
      return ProtobufCodec.of(type);
    }
    if (type.isRecord()) {
      return record(type, full);
    }
    if (type.isInterface() && type.isSealed()) {
      return sealed(type, full);
    }

    throw unsupported(type, where);
  }

  private static IllegalArgumentException unsupported(Type type, String where) {
    return new IllegalArgumentException(
        where
            + ": expected a record, a sealed interface of records, an enum, a generated protobuf"
            + " message, a built-in type or a class with a ModuleContext.codec, got: "
            + type.getTypeName()
            + OTHER_CLASSES);
  }

  private RecordCodec record(Class<?> type, Type full) {
    var codec = new RecordCodec(type);
    // Cached before its components are built, because a record may be recursive.
    bodies.put(full, codec);
    RecordComponent[] declared = type.getRecordComponents();
    int[] numbers = numbers(type, declared);
    var components = new ArrayList<RecordCodec.Component>();
    try {
      var lookup = MethodHandles.privateLookupIn(type, MethodHandles.lookup());
      for (int i = 0; i < declared.length; i++) {
        var component = declared[i];
        String where = type.getSimpleName() + "." + component.getName();
        Type resolved = TypeToken.of(full).resolveType(component.getGenericType()).getType();
        components.add(
            new RecordCodec.Component(
                component.getName(),
                new Slots.Slot(where, numbers[i], shape(resolved, where)),
                lookup.unreflect(component.getAccessor()).asType(GETTER),
                lookup.findGetter(type, component.getName(), component.getType()).asType(GETTER)));
      }
      codec.complete(components, constructor(type, declared, lookup));
      return codec;
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(
          type.getName() + ": expected a record that its module opens to io.roster.net.codec", e);
    }
  }

  private static MethodHandle constructor(
      Class<?> type, RecordComponent[] declared, MethodHandles.Lookup lookup)
      throws ReflectiveOperationException {
    var parameters = Stream.of(declared).map(RecordComponent::getType).toArray(Class<?>[]::new);
    return lookup
        .findConstructor(type, MethodType.methodType(void.class, parameters))
        .asFixedArity()
        .asSpreader(Object[].class, parameters.length)
        .asType(MethodType.methodType(Object.class, Object[].class));
  }

  private static int[] numbers(Class<?> type, RecordComponent[] declared) {
    var numbers = new int[declared.length];
    var seen = new HashSet<Integer>();
    int annotated = 0;
    for (int i = 0; i < declared.length; i++) {
      var field = declared[i].getAnnotation(Field.class);
      annotated += field == null ? 0 : 1;
      numbers[i] = field == null ? i + 1 : field.value();
      String where = type.getSimpleName() + "." + declared[i].getName();
      if (numbers[i] < 1
          || numbers[i] > NUMBER_MAX
          || (numbers[i] >= RESERVED_MIN && numbers[i] <= RESERVED_MAX)) {
        throw new IllegalArgumentException(
            "%s: expected a field number from 1 to %d outside 19000 to 19999, got: %d"
                .formatted(where, NUMBER_MAX, numbers[i]));
      }
      if (!seen.add(numbers[i])) {
        throw new IllegalArgumentException(where + ": duplicate field number: " + numbers[i]);
      }
    }
    if (annotated != 0 && annotated != declared.length) {
      throw new IllegalArgumentException(
          type.getSimpleName() + ": expected @Field on all components or on none, got: some");
    }
    return numbers;
  }

  private SealedCodec sealed(Class<?> type, Type full) {
    var codec = new SealedCodec(type);
    bodies.put(full, codec);
    var byClass = new LinkedHashMap<Class<?>, SealedCodec.Variant>();
    var byName = new LinkedHashMap<String, SealedCodec.Variant>();
    for (Class<?> variant : leaves(type)) {
      String name = wireName(variant);
      var built = new SealedCodec.Variant(name, body(variant(full, variant), type.getSimpleName()));
      byClass.put(variant, built);
      if (byName.put(name, built) != null) {
        throw new IllegalArgumentException(
            type.getSimpleName() + ": two variants are named " + name + "; use @WireName");
      }
    }
    codec.complete(byClass, byName);
    return codec;
  }

  /** {@code Found<Item>} for the variant {@code Found} of {@code Result<Item>}. */
  private static Type variant(Type type, Class<?> variant) {
    return type instanceof Class<?> ? variant : TypeToken.of(type).getSubtype(variant).getType();
  }

  static String wireName(Class<?> type) {
    var given = type.getAnnotation(WireName.class);
    return given == null ? type.getSimpleName() : given.value();
  }

  /** The permitted types, with nested sealed interfaces flattened. */
  static List<Class<?>> leaves(Class<?> type) {
    return Stream.of(type.getPermittedSubclasses())
        .flatMap(
            permitted ->
                permitted.isInterface() && permitted.isSealed()
                    ? leaves(permitted).stream()
                    : Stream.of(permitted))
        .distinct()
        .toList();
  }
}
