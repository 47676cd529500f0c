package io.roster.net.codec.internal.type;

import com.google.common.reflect.TypeToken;
import io.roster.core.identity.Alias;
import io.roster.core.server.ReplyTo;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the type that a request declares for its reply. It inspects each class once. Thread-safe.
 *
 * <p>It searches records and optionals, but no collections, which may be large or may have changed
 * since the request was sent.
 */
public final class ReplyHandles {

  private static final int DEPTH_MAX = 8;
  private static final MethodType GETTER = MethodType.methodType(Object.class, Object.class);

  /** A component. {@code reply} is {@code Object} unless it is declared as a handle. */
  private record Part(MethodHandle field, Type reply) {}

  private final Map<Class<?>, List<Part>> parts = new ConcurrentHashMap<>();

  /** The {@code T} of the {@code ReplyTo<T>} with this address, or else {@code Object}. */
  public Type replyTypeOf(@Nullable Object request, Alias address) {
    return search(request, Object.class, address, DEPTH_MAX);
  }

  private Type search(@Nullable Object value, Type reply, Alias address, int levels) {
    if (value instanceof ReplyTo<?> handle) {
      return handle.alias().equals(address) ? reply : Object.class;
    }
    if (value instanceof Optional<?> optional) {
      return search(optional.orElse(null), reply, address, levels);
    }
    if (value instanceof Record && levels > 0) {
      for (Part part : partsOf(value.getClass())) {
        Type found = search(read(part, value), part.reply(), address, levels - 1);
        if (found != Object.class) {
          return found;
        }
      }
    }
    return Object.class;
  }

  private static @Nullable Object read(Part part, Object record) {
    try {
      return (Object) part.field().invokeExact(record);
    } catch (Throwable e) {
      throw new IllegalStateException("invariant: reading a field cannot fail", e);
    }
  }

  private List<Part> partsOf(Class<?> record) {
    List<Part> known = parts.get(record);
    return known != null ? known : parts.computeIfAbsent(record, ReplyHandles::inspect);
  }

  /** The handles come first. */
  private static List<Part> inspect(Class<?> record) {
    var found = new ArrayList<Part>();
    try {
      var lookup = MethodHandles.privateLookupIn(record, MethodHandles.lookup());
      for (RecordComponent component : record.getRecordComponents()) {
        if (!component.getType().isPrimitive()) {
          var field = lookup.findGetter(record, component.getName(), component.getType());
          var part = new Part(field.asType(GETTER), replyOf(component.getGenericType()));
          found.add(part.reply() == Object.class ? found.size() : 0, part);
        }
      }
    } catch (ReflectiveOperationException e) {
      return List.of(); // its module is closed, so it is no message
    }
    return List.copyOf(found);
  }

  private static Type replyOf(Type component) {
    Class<?> raw = TypeToken.of(component).getRawType();
    List<Type> arguments = ReplyTypes.arguments(component);
    if (arguments.isEmpty() || (raw != ReplyTo.class && raw != Optional.class)) {
      return Object.class;
    }
    return raw == Optional.class
        ? replyOf(arguments.getFirst())
        : ReplyTypes.upperBound(arguments.getFirst());
  }
}
