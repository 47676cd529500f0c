package io.roster.node.names.internal.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Streams;
import com.google.common.primitives.Bytes;
import io.roster.core.identity.ProcessName;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The names of one owner, without an object for each. Not thread-safe. */
public final class NameSet {
  /** {@link SortedNames} takes 400 bytes for its first name. */
  private static final int FEW_MAX = 32;

  private static final byte[] NONE = {};

  /** Until there are many, each name is one byte for its length, and then its UTF-8. */
  private byte[] few = NONE;

  private @Nullable SortedNames many;
  private int size;

  public int size() {
    return size;
  }

  public boolean contains(ProcessName name) {
    return many == null ? find(bytes(name)) >= 0 : many.contains(name.value());
  }

  public void add(ProcessName name) {
    if (contains(name)) {
      return;
    }
    if (many == null && size == FEW_MAX) {
      var all = new SortedNames();
      stream().forEach(it -> all.add(it.value()));
      many = all;
      few = NONE;
    }
    if (many == null) {
      byte[] added = bytes(name);
      few = Bytes.concat(few, new byte[] {(byte) added.length}, added);
    } else {
      many.add(name.value());
    }
    size++;
  }

  public boolean remove(ProcessName name) {
    if (!contains(name)) {
      return false;
    }
    if (--size == 0) {
      clear();
    } else if (many == null) {
      int at = find(bytes(name));
      few = Bytes.concat(Arrays.copyOf(few, at), Arrays.copyOfRange(few, end(at), few.length));
    } else {
      many.remove(name.value());
    }
    return true;
  }

  public void clear() {
    few = NONE;
    many = null;
    size = 0;
  }

  /** The names as they are now, in order. The set may change meanwhile. */
  public Stream<ProcessName> stream() {
    return many == null
        ? decodeFew().sorted().map(ProcessName::new)
        : Streams.stream(many.frozen()).map(ProcessName::new);
  }

  private Stream<String> decodeFew() {
    var names = Stream.<String>builder();
    for (int at = 0; at < few.length; at = end(at)) {
      names.add(new String(few, at + 1, end(at) - at - 1, UTF_8));
    }
    return names.build();
  }

  /** The position of the name's length in {@link #few}, or -1. */
  private int find(byte[] name) {
    for (int at = 0; at < few.length; at = end(at)) {
      if (Arrays.equals(few, at + 1, end(at), name, 0, name.length)) {
        return at;
      }
    }
    return -1;
  }

  private int end(int at) {
    return at + 1 + Byte.toUnsignedInt(few[at]);
  }

  private static byte[] bytes(ProcessName name) {
    return name.value().getBytes(UTF_8);
  }
}
