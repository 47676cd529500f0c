package io.roster.core.internal.budget;

import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Tells by its class that a value is small, which spares most messages any look at their contents.
 */
public final class FixedSize {
  private static final int COMPONENTS_MAX = 16;

  /** By name, because its package depends on this one. */
  private static final String REPLY_HANDLE = "io.roster.core.server.ReplyTo";

  private static final ClassValue<Boolean> IS_SMALL =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return isScalar(type)
              || (type.isRecord()
                  && type.getRecordComponents().length <= COMPONENTS_MAX
                  && Arrays.stream(type.getRecordComponents())
                      .map(RecordComponent::getType)
                      .allMatch(FixedSize::isScalar));
        }
      };

  private FixedSize() {}

  public static boolean isSmall(@Nullable Object value) {
    return value == null || IS_SMALL.get(value.getClass());
  }

  private static boolean isScalar(Class<?> type) {
    return MethodType.methodType(type).unwrap().returnType().isPrimitive()
        || type.isEnum()
        || type.getName().equals(REPLY_HANDLE);
  }
}
