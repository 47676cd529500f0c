package io.roster.junit.deploy;

import java.lang.reflect.Array;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Compares the values of two versions of {@link RandomTypes} as their programmer would: by the
 * numbers in their names. A single value means the same as a container that has only this value.
 */
final class Meaning {

  /** Reflection would otherwise take most of the time. */
  static final ClassValue<List<RecordComponent>> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected List<RecordComponent> computeValue(Class<?> type) {
          return List.of(type.getRecordComponents());
        }
      };

  private Meaning() {}

  /** A component that only the writer has is ignored. One that only the reader has is empty. */
  static boolean isKept(Object written, Object read) {
    if (elementsOf(written).isPresent() || elementsOf(read).isPresent()) {
      return areKept(written, read);
    }
    return switch (written) {
      case Record _ when read instanceof Record ->
          idOf(written.getClass().getName()).equals(idOf(read.getClass().getName()))
              && areKept(partsOf(written), partsOf(read));
      case Enum<?> from when read instanceof Enum<?> to ->
          idOf(from.name()).equals(idOf(to.name()));
      case Map.Entry<?, ?> from when read instanceof Map.Entry<?, ?> to ->
          isKept(from.getKey(), to.getKey()) && isKept(from.getValue(), to.getValue());
      case Number _ when read instanceof Number && written.getClass() != read.getClass() ->
          written.toString().equals(read.toString());
      case URI _, String _ ->
          (read instanceof URI || read instanceof String)
              && written.toString().equals(read.toString());
      default -> written.equals(read);
    };
  }

  private static boolean areKept(Map<String, Object> written, Map<String, Object> read) {
    return read.entrySet().stream()
        .allMatch(
            it -> {
              Object source = written.get(it.getKey());
              return source == null ? isEmpty(it.getValue()) : isKept(source, it.getValue());
            });
  }

  private static boolean areKept(Object written, Object read) {
    List<?> from = elementsOf(written).orElse(List.of(written));
    List<?> to = elementsOf(read).orElse(List.of(read));
    if (written instanceof Set && read instanceof Set) {
      // Elements that differ only in what the reader lacks are one element to it.
      return from.stream().allMatch(a -> to.stream().anyMatch(b -> isKept(a, b)))
          && to.size() <= from.size();
    }
    return from.size() == to.size()
        && IntStream.range(0, to.size()).allMatch(i -> isKept(from.get(i), to.get(i)));
  }

  @SuppressWarnings("EnumOrdinal") // the first constant is the default
  private static boolean isEmpty(Object value) {
    return switch (value) {
      case Number number -> number.doubleValue() == 0;
      case Enum<?> constant -> constant.ordinal() == 0;
      default ->
          elementsOf(value).map(List::isEmpty).orElse(List.of(false, '\0', "").contains(value));
    };
  }

  private static Optional<List<?>> elementsOf(Object value) {
    return switch (value) {
      case Collection<?> it -> Optional.of(new ArrayList<>(it));
      case Map<?, ?> it -> Optional.of(new ArrayList<>(it.entrySet()));
      case Optional<?> it -> Optional.of(it.stream().toList());
      case OptionalInt it -> Optional.of(it.stream().boxed().toList());
      case OptionalLong it -> Optional.of(it.stream().boxed().toList());
      case Object it when it.getClass().isArray() ->
          Optional.of(
              IntStream.range(0, Array.getLength(it)).mapToObj(i -> Array.get(it, i)).toList());
      default -> Optional.empty();
    };
  }

  /** The components of a record in their order, by the numbers in their names. */
  static Map<String, Object> partsOf(Object record) {
    var parts = new LinkedHashMap<String, Object>();
    for (RecordComponent it : COMPONENTS.get(record.getClass())) {
      try {
        parts.put(idOf(it.getName()), it.getAccessor().invoke(record));
      } catch (ReflectiveOperationException e) {
        throw new LinkageError(e.getMessage(), e);
      }
    }
    return parts;
  }

  private static String idOf(String name) {
    return name.substring(name.lastIndexOf('_'));
  }
}
