package io.roster.net.codec;

import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException.Kind;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a record with one field per component. Completed after construction, because records may
 * be recursive.
 */
final class RecordCodec implements MessageBody {

  private final Class<?> type;
  private Component[] components = {};
  private Map<Integer, Integer> indexByNumber = Map.of();
  private @Nullable MethodHandle constructor;

  RecordCodec(Class<?> type) {
    this.type = type;
  }

  /** The {@code constructor} takes an array of all component values. */
  void complete(List<Component> components, MethodHandle constructor) {
    this.components = components.toArray(Component[]::new);
    this.constructor = constructor;
    var byNumber = new HashMap<Integer, Integer>();
    for (int i = 0; i < components.size(); i++) {
      byNumber.put(components.get(i).number(), i);
    }
    this.indexByNumber = byNumber;
  }

  @Override
  public void writeBody(WireWriter out, Object value) throws CodecException {
    for (Component component : components) {
      try {
        component
            .shape()
            .write(out, component.number(), Shape.requireValue(get(component, value), "a value"));
      } catch (CodecException e) {
        throw withLocation(component, e);
      }
    }
  }

  private @Nullable Object get(Component component, Object value) throws CodecException {
    try {
      return component.accessor().invokeExact(value);
    } catch (Throwable e) {
      throw fromUserCode("accessor " + component.name() + "()", Kind.NOT_ENCODABLE, e);
    }
  }

  @Override
  public Object readBody(WireReader in) throws CodecException, IOException {
    var values = new @Nullable Object[components.length];
    for (int tag = in.in().readTag(); tag != 0; tag = in.in().readTag()) {
      int index = indexOf(WireFormat.getTagFieldNumber(tag));
      if (index < 0) {
        in.in().skipField(tag);
        continue;
      }
      var component = components[index];
      try {
        values[index] = component.shape().read(in, WireFormat.getTagWireType(tag), values[index]);
      } catch (CodecException e) {
        throw withLocation(component, e);
      }
    }
    for (int i = 0; i < values.length; i++) {
      try {
        values[i] = components[i].shape().finish(values[i]);
      } catch (CodecException e) {
        throw withLocation(components[i], e);
      }
    }
    return construct(values);
  }

  /** -1 for an unknown field. Most records number their components in order. */
  private int indexOf(int number) {
    return number <= components.length && components[number - 1].number() == number
        ? number - 1
        : indexByNumber.getOrDefault(number, -1);
  }

  private Object construct(@Nullable Object[] values) throws CodecException {
    var handle = Objects.requireNonNull(constructor);
    try {
      return (Object) handle.invokeExact(values);
    } catch (Throwable e) {
      throw fromUserCode("constructor", Kind.MALFORMED, e);
    }
  }

  private CodecException fromUserCode(String what, Kind kind, Throwable cause) {
    // A JVM error such as OutOfMemoryError does not mean that the message is invalid.
    if (cause instanceof VirtualMachineError error && !(cause instanceof StackOverflowError)) {
      throw error;
    }
    return new CodecException(
        kind, what + " of " + type.getSimpleName() + " failed: " + cause, cause);
  }

  private CodecException withLocation(Component component, CodecException cause) {
    return new CodecException(
        cause.kind(),
        type.getSimpleName() + "." + component.name() + ": " + cause.getMessage(),
        cause);
  }

  record Component(String name, int number, Shape shape, MethodHandle accessor) {}
}
