package io.roster.net.codec;

import static java.util.Objects.requireNonNull;

import io.roster.net.codec.Slots.Slot;
import java.io.IOException;
import java.util.List;

/** Wraps a scalar or collection in a message, as field 1. */
final class WrapperCodec implements MessageBody {

  private final Slot slot;
  private final Slots slots;

  WrapperCodec(Shape shape) {
    slot = new Slot("", 1, shape);
    slots = new Slots(List.of(slot));
  }

  Shape shape() {
    return slot.shape;
  }

  @Override
  public void writeBody(WireWriter out, Object value) throws CodecException {
    slot.write(out, value);
  }

  @Override
  public Object readBody(WireReader in) throws CodecException, IOException {
    return slots.read(in)[0];
  }

  @Override
  public boolean isImmutable() {
    return slot.isImmutable;
  }

  @Override
  public Object copy(Copier copier, Object value) throws CodecException {
    return requireNonNull(slot.shape.copy(copier, value));
  }
}
