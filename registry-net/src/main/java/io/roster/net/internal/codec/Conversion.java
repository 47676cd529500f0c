package io.roster.net.internal.codec;

import java.lang.reflect.Type;
import java.util.function.Function;

/** Encodes the values of {@code type} as values of {@code form}, which has a codec. */
public record Conversion(
    String alias,
    Class<?> type,
    Type form,
    Function<Object, Object> to,
    Function<Object, Object> from) {

  @SuppressWarnings("unchecked") // the codec of the form returns an F
  public static <T, F> Conversion of(
      String alias, Class<T> type, Type form, Function<T, F> to, Function<F, T> from) {
    return new Conversion(
        alias, type, form, value -> to.apply(type.cast(value)), value -> from.apply((F) value));
  }
}
