package io.roster.node.common.internal;

import com.google.common.base.CaseFormat;
import io.roster.core.internal.hook.Labelled;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Replaces the text that Java generates for records and lambdas with words for operators. */
public final class Words {

  private Words() {}

  /** For example {@code timed out (waited: 5000 ms)}. Keeps a hand-written {@code toString}. */
  public static String of(@Nullable Object value) {
    if (value == null) {
      return "";
    }
    if (value instanceof Duration duration) {
      return duration.toMillis() + " ms";
    }
    var text = value.toString();
    if (value instanceof Record && text.startsWith(value.getClass().getSimpleName() + "[")) {
      return ofRecord(value);
    }
    return text.equals(Objects.toIdentityString(value)) ? Labelled.of(value) : text;
  }

  private static String ofRecord(Object value) {
    var name = spaced(value.getClass().getSimpleName());
    var parts = new ArrayList<String>();
    for (RecordComponent component : value.getClass().getRecordComponents()) {
      var text = of(read(component, value));
      if (!text.isEmpty()) {
        parts.add(
            component.getType() == String.class ? text : spaced(component.getName()) + ": " + text);
      }
    }
    return parts.isEmpty() ? name : name + " (" + String.join(", ", parts) + ")";
  }

  private static @Nullable Object read(RecordComponent component, Object value) {
    try {
      return component.getAccessor().invoke(value);
    } catch (ReflectiveOperationException inaccessible) {
      return null;
    }
  }

  private static String spaced(String camelCase) {
    return CaseFormat.UPPER_CAMEL.to(CaseFormat.LOWER_HYPHEN, camelCase).replace('-', ' ');
  }
}
