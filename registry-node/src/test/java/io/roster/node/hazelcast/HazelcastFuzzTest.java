package io.roster.node.hazelcast;

import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import io.roster.fuzz.Fuzz;
import io.roster.net.wire.WireException;
import io.roster.node.hazelcast.internal.TypeIds;
import io.roster.node.names.claim.SampleClaims;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.wire.StoreCodec;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Fuzzes the decoder of batches. */
class HazelcastFuzzTest {

  private final InternalSerializationService hazelcast =
      new DefaultSerializationServiceBuilder().build();

  @Test
  void batches_of_operations_on_names() throws Exception {
    var claim = SampleClaims.claim("a", 3, 7);
    List<StoreOperation> batch =
        List.of(
            new StoreOperation.Take(claim, Set.of(claim.id())),
            new StoreOperation.Release(SampleClaims.NAME, claim.id()));

    Fuzz.codec(List.of(encode(batch)), this::decode, this::encode, IOException.class);
  }

  private byte[] encode(List<StoreOperation> batch) throws IOException {
    var out = hazelcast.createObjectDataOutput();
    out.writeByteArray(StoreCodec.encodeOperations(batch));
    return out.toByteArray();
  }

  private List<StoreOperation> decode(byte[] bytes) throws IOException {
    try {
      return StoreCodec.decodeOperations(TypeIds.readBytes(hazelcast.createObjectDataInput(bytes)));
    } catch (WireException e) {
      throw new IOException(e);
    }
  }
}
