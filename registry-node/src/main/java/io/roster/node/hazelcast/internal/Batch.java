package io.roster.node.hazelcast.internal;

import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.ExtendedMapEntry;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Idempotent operations on the entries of one partition. Runs on the owner and on the backups. */
public final class Batch<V, O, A>
    implements EntryProcessor<String, byte[], byte[]>, TypeIds.Identified {

  private static final long serialVersionUID = 1L;

  /** Longer than most splits. */
  public static final int TOMBSTONE_HOURS = 24;

  private final transient MapSchema<V, O, A> schema;
  private final transient Map<String, List<O>> operations = new LinkedHashMap<>();

  /** Kept so that the partition owner can forward them to the backups. */
  private final transient List<byte[]> encoded = new ArrayList<>();

  public Batch(MapSchema<V, O, A> schema) {
    this.schema = schema;
  }

  public void add(O operation) {
    add(operation, schema.operations().encode(operation));
  }

  private void add(O operation, byte[] bytes) {
    encoded.add(bytes);
    operations
        .computeIfAbsent(schema.key().apply(operation).value(), _ -> new ArrayList<>(1))
        .add(operation);
  }

  Set<String> keys() {
    return operations.keySet();
  }

  /** Applies the operations on one entry and returns their joined results. */
  @Override
  public byte[] process(Map.Entry<String, byte[]> entry) {
    try {
      byte[] stored = entry.getValue();
      Optional<V> current =
          stored == null ? Optional.empty() : Optional.of(schema.values().decode(stored));
      Optional<V> next = Optional.empty();
      var results = new ArrayList<byte[]>(1);
      for (O operation : operations.getOrDefault(entry.getKey(), List.of())) {
        var change = schema.rule().apply(operation, next.or(() -> current));
        next = change.next().isPresent() ? change.next() : next;
        results.add(schema.answers().encode(change.answer()));
      }
      next.ifPresent(value -> write((ExtendedMapEntry<String, byte[]>) entry, value));
      return join(results);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void write(ExtendedMapEntry<String, byte[]> entry, V value) {
    int hours = schema.isTombstone().test(value) ? TOMBSTONE_HOURS : 0; // 0 means no expiry
    entry.setValue(schema.values().encode(value), hours, TimeUnit.HOURS);
  }

  @Override
  public int getClassId() {
    return schema.batchType();
  }

  @Override
  public void writeData(ObjectDataOutput out) throws IOException {
    out.writeInt(encoded.size());
    for (byte[] operation : encoded) {
      out.writeByteArray(operation);
    }
  }

  @Override
  public void readData(ObjectDataInput in) throws IOException {
    int count = in.readInt();
    for (int i = 0; i < count; i++) {
      byte[] bytes = readBytes(in);
      add(schema.operations().decode(bytes), bytes);
    }
  }

  /** Hazelcast's readByteArray would allocate any length that the sender claims. */
  public static byte[] readBytes(ObjectDataInput in) throws IOException {
    int length = in.readInt();
    int available = ((InputStream) in).available();
    if (length < 0 || length > available) {
      throw new IOException("expected at most " + available + " bytes, got: " + length);
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }

  @Override
  public String toString() {
    return "Batch" + keys();
  }

  /** Concatenates the arrays with length prefixes. */
  public static byte[] join(List<byte[]> arrays) {
    int length = 0;
    for (byte[] array : arrays) {
      length += Integer.BYTES + array.length;
    }
    var joined = ByteBuffer.allocate(length);
    for (byte[] array : arrays) {
      joined.putInt(array.length).put(array);
    }
    return joined.array();
  }

  /** Reverses {@link #join}, or throws {@link IllegalArgumentException}. */
  public static List<byte[]> split(byte[] joined) {
    var rest = ByteBuffer.wrap(joined);
    var arrays = new ArrayList<byte[]>();
    while (rest.hasRemaining()) {
      int length = rest.remaining() < Integer.BYTES ? -1 : rest.getInt();
      if (length < 0 || length > rest.remaining()) {
        throw new IllegalArgumentException(
            "expected an array of at most " + rest.remaining() + " bytes, got: " + length);
      }
      byte[] array = new byte[length];
      rest.get(array);
      arrays.add(array);
    }
    return arrays;
  }
}
