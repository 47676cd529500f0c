package io.roster.net.codec;

import com.google.protobuf.WireFormat;
import io.roster.net.codec.CodecException.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Cardinality of a message field: required, optional, repeated or map. Stateless. */
sealed interface Shape {

  void write(WireWriter out, int number, Object value) throws CodecException;

  /**
   * Reads one occurrence of the field. {@code partial} is the previous result, or null at first.
   */
  Object read(WireReader in, int wireType, @Nullable Object partial)
      throws CodecException, IOException;

  /** Converts the last result of {@link #read} to the component's value. */
  Object finish(@Nullable Object partial) throws CodecException;

  private static void expectWireType(int expected, int found) throws CodecException {
    if (expected != found) {
      throw new CodecException(
          Kind.MALFORMED, "expected wire type " + expected + ", got: " + found);
    }
  }

  /** One value. The type's default value is not written. */
  record Single(ValueCodec codec) implements Shape {

    @Override
    public void write(WireWriter out, int number, Object value) throws CodecException {
      if (!isDefault(value)) {
        out.tag(number, codec.wireType());
        codec.write(out, value);
      }
    }

    private boolean isDefault(Object value) {
      return switch (value) {
        case byte[] bytes -> bytes.length == 0;
        // Double.equals distinguishes -0.0 from the default 0.0.
        default -> codec.absent().filter(value::equals).isPresent();
      };
    }

    @Override
    public Object read(WireReader in, int wireType, @Nullable Object partial)
        throws CodecException, IOException {
      expectWireType(codec.wireType(), wireType);
      return codec.read(in);
    }

    @Override
    public Object finish(@Nullable Object partial) throws CodecException {
      if (partial != null) {
        return partial;
      }
      return codec
          .absent()
          .orElseThrow(() -> new CodecException(Kind.MALFORMED, "expected a value, got none"));
    }
  }

  record AtMostOne(ValueCodec codec) implements Shape {

    @Override
    public void write(WireWriter out, int number, Object value) throws CodecException {
      var optional = (Optional<?>) value;
      if (optional.isPresent()) {
        out.tag(number, codec.wireType());
        codec.write(out, optional.get());
      }
    }

    @Override
    public Object read(WireReader in, int wireType, @Nullable Object partial)
        throws CodecException, IOException {
      expectWireType(codec.wireType(), wireType);
      return codec.read(in);
    }

    @Override
    public Object finish(@Nullable Object partial) {
      return Optional.ofNullable(partial);
    }
  }

  /** A list or set. Decoding also accepts packed numbers. */
  record Repeated(ValueCodec codec, boolean unique) implements Shape {

    @Override
    public void write(WireWriter out, int number, Object value) throws CodecException {
      for (Object element : (Iterable<?>) value) {
        out.tag(number, codec.wireType());
        codec.write(out, Shape.requireValue(element, "an element"));
      }
    }

    @Override
    public Object read(WireReader in, int wireType, @Nullable Object partial)
        throws CodecException, IOException {
      @SuppressWarnings("unchecked") // created by read
      var elements = partial == null ? new ArrayList<Object>() : (List<Object>) partial;
      if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED
          && codec.wireType() != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        int start = in.begin();
        while (!in.in().isAtEnd()) {
          in.countElement();
          elements.add(codec.read(in));
        }
        in.end(start);
        return elements;
      }
      expectWireType(codec.wireType(), wireType);
      in.countElement();
      elements.add(codec.read(in));
      return elements;
    }

    @Override
    public Object finish(@Nullable Object partial) throws CodecException {
      var elements = partial == null ? List.of() : (List<?>) partial;
      if (!unique) {
        return Collections.unmodifiableList(elements);
      }
      Collisions.check(elements);
      return Collections.unmodifiableSet(new LinkedHashSet<>(elements));
    }
  }

  /** A map, with one message per entry. */
  record Entries(Shape key, Shape value) implements Shape {

    private static final int KEY = 1;
    private static final int VALUE = 2;

    @Override
    public void write(WireWriter out, int number, Object map) throws CodecException {
      for (Map.Entry<?, ?> entry : ((Map<?, ?>) map).entrySet()) {
        out.tag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        int start = out.begin();
        key.write(out, KEY, Shape.requireValue(entry.getKey(), "a key"));
        value.write(out, VALUE, Shape.requireValue(entry.getValue(), "a value"));
        out.end(start);
      }
    }

    @Override
    public Object read(WireReader in, int wireType, @Nullable Object partial)
        throws CodecException, IOException {
      expectWireType(WireFormat.WIRETYPE_LENGTH_DELIMITED, wireType);
      @SuppressWarnings("unchecked") // created by read
      var entries =
          partial == null
              ? new ArrayList<Map.Entry<Object, Object>>()
              : (List<Map.Entry<Object, Object>>) partial;
      in.countElement();
      @Nullable Object foundKey = null;
      @Nullable Object foundValue = null;
      int start = in.begin();
      for (int tag = in.in().readTag(); tag != 0; tag = in.in().readTag()) {
        switch (WireFormat.getTagFieldNumber(tag)) {
          case KEY -> foundKey = key.read(in, WireFormat.getTagWireType(tag), foundKey);
          case VALUE -> foundValue = value.read(in, WireFormat.getTagWireType(tag), foundValue);
          default -> in.in().skipField(tag);
        }
      }
      in.end(start);
      entries.add(Map.entry(key.finish(foundKey), value.finish(foundValue)));
      return entries;
    }

    @Override
    public Object finish(@Nullable Object partial) throws CodecException {
      @SuppressWarnings("unchecked") // created by read
      var entries =
          partial == null
              ? List.<Map.Entry<Object, Object>>of()
              : (List<Map.Entry<Object, Object>>) partial;
      Collisions.check(entries.stream().map(Map.Entry::getKey).toList());
      var map = new LinkedHashMap<Object, Object>();
      entries.forEach(entry -> map.put(entry.getKey(), entry.getValue()));
      return Collections.unmodifiableMap(map);
    }
  }

  static Object requireValue(@Nullable Object value, String what) throws CodecException {
    if (value == null) {
      throw new CodecException(
          Kind.NOT_ENCODABLE, "expected " + what + ", got: null; use Optional instead");
    }
    return value;
  }
}
