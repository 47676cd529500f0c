package io.roster.net.codec.internal.type;

import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.internal.CollectionShape;
import io.roster.net.codec.internal.Copier;
import io.roster.net.codec.internal.Shape;
import io.roster.net.codec.internal.Slots;
import io.roster.net.codec.internal.ValueCodec;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireWriter;
import java.io.IOException;
import java.lang.reflect.Array;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Encodes an array of objects as a wrapped list. */
public final class ArrayCodec implements ValueCodec {

  private final ValueCodec elements;
  private final WrapperCodec list;
  private final Object[] empty;

  ArrayCodec(Class<?> component, ValueCodec elements) {
    this.elements = elements;
    list = new WrapperCodec(new CollectionShape(List.class, elements, null));
    empty = (Object[]) Array.newInstance(component, 0);
  }

  public Slots slots() {
    return list.slots();
  }

  public Shape shape() {
    return list.shape();
  }

  @Override
  public int wireType() {
    return WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  @Override
  public void write(WireWriter out, Object value) throws CodecException {
    int start = out.begin();
    for (Object element : (Object[]) value) {
      out.countElement();
      Shape.writeField(out, 1, elements, Shape.requireValue(element, "an element"));
    }
    out.end(start);
  }

  @Override
  public Object read(WireReader in) throws CodecException, IOException {
    return ((List<?>) list.read(in)).toArray(empty);
  }

  @Override
  public Optional<Object> absent() {
    return Optional.of(empty);
  }

  @Override
  public boolean isImmutable() {
    return false;
  }

  @Override
  public boolean canChange(Object value) {
    return ((Object[]) value).length > 0;
  }

  @Override
  public Object copy(Copier copier, Object value) throws CodecException {
    var array = (Object[]) value;
    Object[] copies = array.length == 0 ? array : Arrays.copyOf(array, array.length);
    for (int i = 0; i < copies.length && !elements.isImmutable(); i++) {
      Object copy = copier.copy(elements, copies[i]);
      if (copy != null) {
        copies[i] = copy;
      }
    }
    return copies;
  }
}
