package io.roster.node.fleet.internal.codec;

import com.google.protobuf.MessageLite;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Recognises a state that holds nothing from a clock, a price list or a configuration. */
public final class EmptyState {
  private EmptyState() {}

  /** Whether all its parts are zero, false, empty, an enum's first constant or the worker's id. */
  @SuppressWarnings("EnumOrdinal") // the first constant is the zero of an enum
  public static boolean isEmpty(@Nullable Object part, String id) {
    return switch (part) {
      case Number number -> number.doubleValue() == 0;
      case Boolean flag -> !flag;
      case String text -> text.isEmpty() || text.equals(id);
      case Enum<?> constant -> constant.ordinal() == 0;
      case Collection<?> items -> items.isEmpty();
      case Map<?, ?> map -> map.isEmpty();
      case Optional<?> item -> item.isEmpty();
      case Duration span -> span.isZero();
      case Instant time -> time.equals(Instant.EPOCH);
      case MessageLite message -> message.getSerializedSize() == 0;
      case Record record -> hasEmptyComponents(record, id);
      case null, default -> false;
    };
  }

  private static boolean hasEmptyComponents(Record record, String id) {
    try {
      for (RecordComponent component : record.getClass().getRecordComponents()) {
        var accessor = component.getAccessor();
        if (!accessor.trySetAccessible() || !isEmpty(accessor.invoke(record), id)) {
          return false;
        }
      }
      return true;
    } catch (ReflectiveOperationException _) {
      return false;
    }
  }
}
