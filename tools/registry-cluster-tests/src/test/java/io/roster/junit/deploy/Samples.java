package io.roster.junit.deploy;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toCollection;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Primitives;
import com.google.common.reflect.TypeToken;
import java.lang.reflect.Array;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes random values of {@link RandomTypes}. Zeros, empty values and repetitions are frequent. */
final class Samples {

  private final Random random;
  private final Multiset<Type> enclosing = HashMultiset.create();

  Samples(long seed) {
    random = new Random(seed);
  }

  Object of(Type type) {
    Class<?> raw = type instanceof Class<?> plain ? plain : TypeToken.of(type).getRawType();
    if (raw.isRecord()) {
      enclosing.add(raw);
      var components = Meaning.COMPONENTS.get(raw).stream();
      Object record = newRecord(raw, components.map(it -> of(it.getGenericType())));
      enclosing.remove(raw);
      return record;
    }
    if (raw.isEnum()) {
      return oneOf(List.of(raw.getEnumConstants()));
    }
    if (raw.isSealed()) {
      var variants = Stream.of(raw.getPermittedSubclasses());
      return of(oneOf(variants.sorted(Comparator.comparing(Class::getName)).toList()));
    }
    if (raw.isArray()) {
      return newArray(raw, some(requireNonNull(TypeToken.of(type).getComponentType()).getType()));
    }
    return type instanceof ParameterizedType generic
        ? container(raw, generic.getActualTypeArguments())
        : leaf(Primitives.wrap(raw));
  }

  private Object container(Class<?> raw, Type[] parts) {
    List<Object> elements = some(parts[0]);
    if (raw == Map.class) {
      var map = new LinkedHashMap<Object, Object>();
      elements.forEach(key -> map.put(key, of(parts[1])));
      return map;
    }
    if (raw == Optional.class) {
      return elements.stream().findFirst();
    }
    return raw == Set.class ? new LinkedHashSet<>(elements) : elements;
  }

  private List<Object> some(Type type) {
    var elements = new ArrayList<Object>();
    boolean endsRecursion = enclosing.count(type) > 2;
    for (int left = endsRecursion ? 0 : oneOf(List.of(0, 1, 1, 1, 2)); left > 0; left--) {
      elements.add(of(type));
    }
    if (!elements.isEmpty() && random.nextInt(4) == 0) {
      Object first = elements.getFirst();
      boolean hasParts = first instanceof Record || first instanceof Map;
      elements.add(hasParts ? twinOf(first, of(type)) : first);
    }
    return elements;
  }

  /** Differs from {@code value} in one place, so that two keys may merge. */
  private Object twinOf(Object value, Object other) {
    if (value instanceof Map<?, ?> map && !map.isEmpty() && !((Map<?, ?>) other).isEmpty()) {
      var twin = new LinkedHashMap<Object, Object>(map);
      Object replacement = ((Map<?, ?>) other).values().iterator().next();
      twin.compute(twin.firstEntry().getKey(), (_, it) -> twinOf(requireNonNull(it), replacement));
      return twin;
    }
    if (!(value instanceof Record) || value.getClass() != other.getClass()) {
      return other;
    }
    Map<String, Object> parts = Meaning.partsOf(value);
    if (!parts.isEmpty()) {
      String id = oneOf(List.copyOf(parts.keySet()));
      parts.compute(
          id,
          (_, it) -> twinOf(requireNonNull(it), requireNonNull(Meaning.partsOf(other).get(id))));
    }
    return newRecord(value.getClass(), parts.values().stream());
  }

  private Object leaf(Class<?> type) {
    long n = oneOf(List.of(0L, 1L, -1L, random.nextLong(), random.nextLong()));
    return switch (type.getSimpleName()) {
      case "Byte" -> (byte) n;
      case "Short" -> (short) n;
      case "Integer" -> (int) n;
      case "Long" -> n;
      case "Float" -> n / 3f;
      case "Double" -> n / 3d;
      case "Character" -> (char) n;
      case "Boolean" -> n % 2 != 0;
      case "String" -> n == 0 ? "" : "text " + n;
      case "BigDecimal" -> BigDecimal.valueOf(n, Math.floorMod(n, 3));
      case "BigInteger" -> BigInteger.valueOf(n).pow(3);
      case "UUID" -> new UUID(n, n);
      case "LocalDate" -> LocalDate.ofEpochDay((short) n);
      case "Instant" -> Instant.ofEpochMilli(n);
      case "Duration" -> Duration.ofMillis(n);
      case "URI" -> URI.create(n == 0 ? "" : "urn:" + n);
      case "OptionalInt" -> n == 1 ? OptionalInt.empty() : OptionalInt.of((int) n);
      case "OptionalLong" -> n == 1 ? OptionalLong.empty() : OptionalLong.of(n);
      default -> throw new AssertionError("expected a type of RandomTypes, got: " + type);
    };
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /**
   * A deep copy, as code would build it. Of all empty arrays, the codec omits only the instance
   * that it has read for a missing one.
   */
  static Object copyOf(Object value) {
    return switch (value) {
      case Record _ ->
          newRecord(
              value.getClass(), Meaning.partsOf(value).values().stream().map(Samples::copyOf));
      case Optional<?> it -> it.map(Samples::copyOf);
      case List<?> it -> it.stream().map(Samples::copyOf).toList();
      case Set<?> it -> it.stream().map(Samples::copyOf).collect(toCollection(LinkedHashSet::new));
      case Map<?, ?> it -> {
        var map = new LinkedHashMap<Object, Object>();
        it.forEach((key, content) -> map.put(copyOf(key), copyOf(content)));
        yield map;
      }
      case Object it when it.getClass().isArray() ->
          newArray(
              it.getClass(),
              IntStream.range(0, Array.getLength(it))
                  .mapToObj(i -> copyOf(Array.get(it, i)))
                  .toList());
      default -> value;
    };
  }

  private static Object newArray(Class<?> type, List<Object> elements) {
    Object array = Array.newInstance(type.getComponentType(), elements.size());
    IntStream.range(0, elements.size()).forEach(i -> Array.set(array, i, elements.get(i)));
    return array;
  }

  static Object newRecord(Class<?> type, Stream<Object> parts) {
    try {
      return type.getConstructors()[0].newInstance(parts.toArray());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }
}
