package io.roster.net.codec.internal.type;

import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.Copier;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.Slots;
import io.roster.net.codec.internal.Slots.Slot;
import io.roster.net.codec.internal.StateWriter;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireWriter;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a record with one field per component. Completed after construction, because records may
 * be recursive.
 */
@SuppressWarnings("ReferenceEquality") // a copy is equal to its original
public final class RecordCodec implements MessageBody {

  private final Class<?> type;
  private Component[] components = {};
  private Slots slots = new Slots(List.of());
  private @Nullable MethodHandle constructor;
  private boolean isImmutable;

  RecordCodec(Class<?> type) {
    this.type = type;
  }

  /** The {@code constructor} takes an array of all component values. */
  void complete(List<Component> components, MethodHandle constructor) {
    this.components = components.toArray(Component[]::new);
    this.constructor = constructor;
    slots = new Slots(components.stream().map(Component::slot).toList());
    isImmutable = components.stream().allMatch(component -> component.slot().isImmutable);
  }

  public Class<?> type() {
    return type;
  }

  /** Whether its constructor may refuse or change a value. */
  public boolean hasOwnConstructor() {
    return Classes.hasOwnConstructor(type);
  }

  public Slots slots() {
    return slots;
  }

  public List<Component> components() {
    return List.of(components);
  }

  @Override
  public void writeBody(WireWriter out, Object value) throws CodecException {
    StateWriter state = isImmutable ? null : out.state();
    int mutables = state == null ? 0 : state.mutables();
    for (Component component : components) {
      Object part = get(component, value);
      if (state != null && isComputed(component, value, part)) {
        state.onUnknownMutable();
      }
      component.slot().write(out, part);
    }
    if (state != null && state.mutables() != mutables && hasOwnConstructor()) {
      state.requireLoadCheck(); // the constructor has not seen the parts as they are now
    }
  }

  /** If the accessor returns a read-only copy of a collection, this returns the collection. */
  private @Nullable Object get(Component component, Object record) throws CodecException {
    Object part = invoke(component, component.accessor(), record);
    if (component.slot().isImmutable || !(part instanceof Collection || part instanceof Map)) {
      return part;
    }
    Object field = invoke(component, component.field(), record);
    return field == part || part.equals(field) ? field : part;
  }

  /** Whether {@code part} is not the field's value, so that it may hide a mutable object. */
  private boolean isComputed(Component component, Object record, @Nullable Object part)
      throws CodecException {
    return !component.slot().isImmutable && invoke(component, component.field(), record) != part;
  }

  private @Nullable Object invoke(Component component, MethodHandle getter, Object record)
      throws CodecException {
    try {
      return getter.invokeExact(record);
    } catch (Throwable e) {
      String what = "accessor " + component.name() + "() of " + type.getSimpleName();
      throw component.slot().withLocation(UserCode.failure(what, Kind.NOT_ENCODABLE, e));
    }
  }

  @Override
  public Object readBody(WireReader in) throws CodecException, IOException {
    return construct(slots.read(in));
  }

  @Override
  public boolean isImmutable() {
    return isImmutable;
  }

  @Override
  public Object copy(Copier copier, Object value) throws CodecException {
    @Nullable Object[] copies = null;
    for (int i = 0; i < components.length; i++) {
      Component component = components[i];
      if (!component.slot().isImmutable) {
        Object part = get(component, value);
        Object copy = part == null ? null : component.slot().shape.copy(copier, part);
        if (copies == null && (copy != part || isComputed(component, value, part))) {
          copies = parts(value);
        }
        if (copies != null) {
          copies[i] = copy;
        }
      }
    }
    return copies == null ? value : construct(copies);
  }

  public @Nullable Object[] parts(Object record) throws CodecException {
    var parts = new @Nullable Object[components.length];
    for (int i = 0; i < parts.length; i++) {
      parts[i] = get(components[i], record);
    }
    return parts;
  }

  private Object construct(@Nullable Object[] values) throws CodecException {
    var handle = Objects.requireNonNull(constructor);
    try {
      return (Object) handle.invokeExact(values);
    } catch (Throwable e) {
      throw UserCode.failure("constructor of " + type.getSimpleName(), Kind.MALFORMED, e);
    }
  }

  public record Component(String name, Slot slot, MethodHandle accessor, MethodHandle field) {}
}
