package io.roster.net.codec.internal.type;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Marks a type argument for the {@link CodecFactory}. A message writes the items of a {@code
 * Page<Item>} with their alias, so a reader that knows their type asks for a {@code
 * Page<Aliased<Item>>}.
 */
@SuppressWarnings("UnusedTypeParameter") // it is read by reflection
final class Aliased<T> {

  private Aliased() {}

  /** Marks each argument whose values are written with an alias. */
  static Type markArguments(ParameterizedType type) {
    Class<?> raw = (Class<?>) type.getRawType();
    var marked = new ArrayList<Type>();
    for (TypeVariable<?> parameter : raw.getTypeParameters()) {
      Type argument = type.getActualTypeArguments()[marked.size()];
      // A parameter with a bound is written as that bound.
      marked.add(parameter.getBounds()[0] == Object.class ? mark(argument) : parameter);
    }
    return new Applied(raw, marked);
  }

  private static Type mark(Type argument) {
    if (isMark(argument)) {
      return argument;
    }
    // A recursive type could nest the marks without end.
    return containsMark(argument) ? Object.class : new Applied(Aliased.class, List.of(argument));
  }

  static boolean isMark(Type type) {
    return type instanceof ParameterizedType generic && generic.getRawType() == Aliased.class;
  }

  private static boolean containsMark(Type type) {
    return isMark(type) || ReplyTypes.arguments(type).stream().anyMatch(Aliased::containsMark);
  }

  static Type unmark(Type mark) {
    return ReplyTypes.arguments(mark).getFirst();
  }

  private record Applied(Class<?> raw, List<Type> arguments) implements ParameterizedType {
    @Override
    public Type[] getActualTypeArguments() {
      return arguments.toArray(Type[]::new);
    }

    @Override
    public Type getRawType() {
      return raw;
    }

    @Override
    public @Nullable Type getOwnerType() {
      return raw.getDeclaringClass();
    }
  }
}
