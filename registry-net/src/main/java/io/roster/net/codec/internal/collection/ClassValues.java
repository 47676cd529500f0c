package io.roster.net.codec.internal.collection;

import java.util.function.Function;

/** Caches a fact for each class, without keeping the class loaded. */
public final class ClassValues {
  private ClassValues() {}

  public static <T> ClassValue<T> cached(Function<Class<?>, T> compute) {
    return new ClassValue<>() {
      @Override
      protected T computeValue(Class<?> type) {
        return compute.apply(type);
      }
    };
  }
}
