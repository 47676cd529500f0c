package io.roster.node.hazelcast;

import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import io.roster.fuzz.Fuzz;
import io.roster.node.fleet.internal.upgrade.format.RecordOperation;
import io.roster.node.fleet.internal.upgrade.format.Records;
import io.roster.node.hazelcast.internal.Batch;
import io.roster.node.hazelcast.internal.MapSchema;
import io.roster.node.hazelcast.internal.names.HazelcastNameStore;
import io.roster.node.hazelcast.internal.workers.HazelcastRecordStore;
import io.roster.node.names.claim.SampleClaims;
import io.roster.node.names.internal.StoreOperation;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Fuzzes the decoders of batches and their results. */
class HazelcastFuzzTest {

  private final InternalSerializationService hazelcast =
      new DefaultSerializationServiceBuilder().build();

  @Test
  void batches_of_operations_on_names() throws Exception {
    var claim = SampleClaims.claim("a", 3, 7);
    var batch = new Batch<>(HazelcastNameStore.SCHEMA);
    batch.add(new StoreOperation.Take(claim, Set.of(claim.id())));
    batch.add(new StoreOperation.Release(SampleClaims.NAME, claim.id()));

    Fuzz.codec(
        List.of(encode(batch)),
        bytes -> decode(HazelcastNameStore.SCHEMA, bytes),
        this::encode,
        IOException.class);
  }

  @Test
  void batches_of_operations_on_records() throws Exception {
    var batch = new Batch<>(HazelcastRecordStore.SCHEMA);
    batch.add(Records.first(1));
    batch.add(new RecordOperation.Restore(Records.stored("a")));

    Fuzz.codec(
        List.of(encode(batch)),
        bytes -> decode(HazelcastRecordStore.SCHEMA, bytes),
        this::encode,
        IOException.class);
  }

  private byte[] encode(Batch<?, ?, ?> batch) throws IOException {
    var out = hazelcast.createObjectDataOutput();
    batch.writeData(out);
    return out.toByteArray();
  }

  private <V, O, A> Batch<V, O, A> decode(MapSchema<V, O, A> schema, byte[] bytes)
      throws IOException {
    var batch = new Batch<>(schema);
    batch.readData(hazelcast.createObjectDataInput(bytes));
    return batch;
  }

  @Test
  void answers_of_a_batch() {
    Fuzz.codec(
        List.of(Batch.join(List.of(new byte[] {1, 2}, new byte[0], new byte[] {3}))),
        Batch::split,
        Batch::join,
        IllegalArgumentException.class);
  }
}
