package io.roster.net.codec.internal.type;

import static java.util.Objects.requireNonNull;

import io.roster.net.codec.CodecException;
import io.roster.net.codec.internal.Copier;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.Shape;
import io.roster.net.codec.internal.Slots;
import io.roster.net.codec.internal.Slots.Slot;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireWriter;
import java.io.IOException;
import java.util.List;

/** Wraps a scalar or collection in a message, as field 1. */
public final class WrapperCodec implements MessageBody {

  private final Slot slot;
  private final Slots slots;

  WrapperCodec(Shape shape) {
    slot = new Slot("", 1, shape);
    slots = new Slots(List.of(slot));
  }

  public Slots slots() {
    return slots;
  }

  public Shape shape() {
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
