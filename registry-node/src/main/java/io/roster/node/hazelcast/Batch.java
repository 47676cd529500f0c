package io.roster.node.hazelcast;

import com.hazelcast.map.EntryProcessor;
import com.hazelcast.map.ExtendedMapEntry;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Operations on entries of one partition. Runs where the entries are stored, and on the backups
 * alike; running it twice changes nothing more.
 */
final class Batch<V, O, A>
    implements EntryProcessor<String, byte[], byte[]>, IdentifiedDataSerializable {

  private static final long serialVersionUID = 1L;

  /** How long a tombstone is kept: longer than splits usually last. */
  private static final int TOMBSTONE_HOURS = 24;

  private final transient Schema<V, O, A> schema;
  private final transient Map<String, List<O>> operations = new LinkedHashMap<>();

  /** The operations as bytes: the owner of the partition passes them on to the backups. */
  private final transient List<byte[]> encoded = new ArrayList<>();

  /** An empty batch, to add to or to read. */
  Batch(Schema<V, O, A> schema) {
    this.schema = schema;
  }

  void add(O operation) {
    add(operation, schema.operations().encode(operation));
  }

  private void add(O operation, byte[] bytes) {
    encoded.add(bytes);
    operations
        .computeIfAbsent(schema.key().apply(operation).value(), _ -> new ArrayList<>(1))
        .add(operation);
  }

  /** The entries that it changes. */
  Set<String> keys() {
    return operations.keySet();
  }

  /** Answers the operations on one entry, as {@link Portions}. */
  @Override
  public byte[] process(Map.Entry<String, byte[]> entry) {
    try {
      var update =
          schema.update(entry.getValue(), operations.getOrDefault(entry.getKey(), List.of()));
      update.next().ifPresent(next -> write((ExtendedMapEntry<String, byte[]>) entry, next));
      return Portions.join(update.answers());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void write(ExtendedMapEntry<String, byte[]> entry, V value) {
    int hours = schema.isTombstone().test(value) ? TOMBSTONE_HOURS : 0; // zero: for ever
    entry.setValue(schema.values().encode(value), hours, TimeUnit.HOURS);
  }

  @Override
  public int getFactoryId() {
    return Serializables.FACTORY_ID;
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

  /* As Hazelcast's readByteArray, which allocates whatever length the sender claims. */
  private static byte[] readBytes(ObjectDataInput in) throws IOException {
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
}
