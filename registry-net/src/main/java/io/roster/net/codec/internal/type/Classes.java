package io.roster.net.codec.internal.type;

import com.google.common.primitives.Primitives;
import io.roster.core.internal.jdk.Jdk;
import io.roster.net.codec.internal.Scalars;
import io.roster.net.codec.internal.collection.ClassValues;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** Facts about classes that let the codec skip work. In doubt, the answer is the safe one. */
public final class Classes {

  private static final ClassValue<Boolean> OWN_CONSTRUCTOR =
      ClassValues.cached(Classes::readConstructor);
  private static final ClassValue<Boolean> IMMUTABLE =
      ClassValues.cached(type -> hasImmutableFields(type, new HashSet<>()));

  private Classes() {}

  /** Whether the canonical constructor of the record does more than assign its parameters. */
  static boolean hasOwnConstructor(Class<?> record) {
    return OWN_CONSTRUCTOR.get(record);
  }

  private static boolean readConstructor(Class<?> record) {
    var parameters = Stream.of(record.getRecordComponents()).map(RecordComponent::getType);
    String canonical =
        MethodType.methodType(void.class, parameters.toArray(Class<?>[]::new)).descriptorString();
    try (var in = record.getResourceAsStream("/" + record.getName().replace('.', '/') + ".class")) {
      return in == null || !Jdk.CURRENT.onlyAssigns(in.readAllBytes(), canonical);
    } catch (IOException | RuntimeException e) {
      return true;
    }
  }

  /** Whether an instance of exactly this class has only final fields of immutable types. */
  static boolean isImmutable(Class<?> type) {
    return IMMUTABLE.get(type);
  }

  private static boolean hasImmutableFields(Class<?> type, Set<Class<?>> visited) {
    for (Class<?> level = type; level != null; level = level.getSuperclass()) {
      for (var field : level.getDeclaredFields()) {
        int modifiers = field.getModifiers();
        if (!Modifier.isStatic(modifiers)
            && !(Modifier.isFinal(modifiers) && isImmutableType(field.getType(), visited))) {
          return false;
        }
      }
    }
    return !type.isArray();
  }

  private static boolean isImmutableType(Class<?> type, Set<Class<?>> visited) {
    var scalar = Scalars.BY_TYPE.get(Primitives.wrap(type));
    if (scalar != null) {
      return scalar.isImmutable();
    }
    return type.isEnum()
        || JdkValues.isImmutable(type)
        || (Modifier.isFinal(type.getModifiers())
            && (!visited.add(type) || hasImmutableFields(type, visited)));
  }
}
