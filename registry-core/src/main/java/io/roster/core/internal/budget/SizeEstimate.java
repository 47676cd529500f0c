package io.roster.core.internal.budget;

import io.roster.core.identity.Pid;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a message retains, from a bounded number of its objects. It errs on the
 * low side, and calls no method of an application's class.
 */
final class SizeEstimate {
  private static final int VISITS_MAX = 256;
  private static final int DEPTH_MAX = 16;
  private static final int ELEMENTS_MAX = 16;
  private static final int OBJECT_BYTES = 24;

  /** The fields to follow. Roster's own classes lead to the whole node, except for its records. */
  private static final ClassValue<Field[]> FIELDS =
      new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
          boolean isHandle = type.getName().startsWith("io.roster.") && !type.isRecord();
          boolean isAddress = type.getPackageName().equals(Pid.class.getPackageName());
          return isHandle || isAddress ? new Field[0] : referencesOf(type);
        }
      };

  final long bytes;

  /** The innermost object with most of the bytes. Other messages may contain it too. */
  Object bulk;

  long bulkBytes;
  private int visits = VISITS_MAX;

  SizeEstimate(Object message) {
    bulk = message;
    long found;
    try {
      found = visit(message, 0);
    } catch (IllegalAccessException | RuntimeException | LinkageError e) {
      found = bulkBytes; // such as a collection that another thread changes
    }
    bytes = found + OBJECT_BYTES;
  }

  private static Field[] referencesOf(Class<?> type) {
    var fields = new ArrayList<Field>();
    for (Class<?> at = type; !isJdk(at); at = at.getSuperclass()) {
      for (Field field : at.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())
            && !field.getType().isPrimitive()
            && field.trySetAccessible()) {
          fields.add(field);
        }
      }
    }
    return fields.toArray(Field[]::new);
  }

  private static boolean isJdk(Class<?> type) {
    return type.getClassLoader() == null;
  }

  private long visit(@Nullable Object value, int depth) throws IllegalAccessException {
    if (value == null || value instanceof Enum) {
      return 0;
    }
    visits = depth == DEPTH_MAX ? 0 : visits - 1;
    long size = OBJECT_BYTES + contentOf(value, depth + 1);
    if (size > bulkBytes + bulkBytes / 4) {
      bulk = value;
      bulkBytes = size;
    }
    return size;
  }

  private long contentOf(Object value, int depth) throws IllegalAccessException {
    if (value instanceof Object[] array) {
      return elementsOf(Arrays.asList(array), depth);
    }
    if (!isJdk(value.getClass())) {
      return fieldsOf(value, depth);
    }
    return switch (value) {
      case byte[] array -> array.length;
      case CharSequence text -> text.length();
      case BigInteger number -> number.bitLength() / Byte.SIZE;
      case Number number -> 0;
      case Collection<?> all -> elementsOf(all, depth);
      case Map<?, ?> map -> elementsOf(map.entrySet(), depth);
      case Map.Entry<?, ?> entry when visits > 0 ->
          visit(entry.getKey(), depth) + visit(entry.getValue(), depth);
      case Optional<?> optional when visits > 0 -> visit(optional.orElse(null), depth);
      case ByteBuffer buffer -> buffer.capacity();
      case BitSet bits -> bits.size() / Byte.SIZE;
      case long[] longs -> 8L * Array.getLength(value);
      case double[] doubles -> 8L * Array.getLength(value);
      case int[] ints -> 4L * Array.getLength(value);
      case float[] floats -> 4L * Array.getLength(value);
      case char[] chars -> 2L * Array.getLength(value);
      case short[] shorts -> 2L * Array.getLength(value);
      case boolean[] array -> array.length;
      default -> 0;
    };
  }

  private long fieldsOf(Object value, int depth) throws IllegalAccessException {
    long sum = 0;
    if (visits > 0) {
      for (Field field : FIELDS.get(value.getClass())) {
        sum += visit(field.get(value), depth);
      }
    }
    return sum;
  }

  /** Each unvisited element counts like the smallest one that was visited completely. */
  @SuppressWarnings("ReferenceEquality") // a repeated instance takes no more memory
  private long elementsOf(Collection<?> all, int depth) throws IllegalAccessException {
    long sum = 0;
    long least = -1;
    int seen = 0;
    Object previous = null;
    for (Iterator<?> each = all.iterator();
        seen < ELEMENTS_MAX && visits > 0 && each.hasNext();
        seen++) {
      Object element = each.next();
      long size = element == previous ? 0 : visit(element, depth);
      previous = element;
      sum += size;
      if (visits > 0) {
        least = least < 0 ? size : Math.min(least, size);
      }
    }
    long count = Math.max(seen, all.size());
    return sum + (count - seen) * Math.max(0, least) + count * Integer.BYTES;
  }
}
