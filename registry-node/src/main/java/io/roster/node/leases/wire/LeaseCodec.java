package io.roster.node.leases.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import io.roster.node.leases.internal.message.LeaseBatch;

/** Encodes a {@link LeaseBatch} as a frame between nodes. */
public final class LeaseCodec {
  private static final RegistryWire<LeaseBatch> BATCHES = new RegistryWire<>(LeaseBatch.class);

  private static final RegistryWire<Envelope> ENVELOPES = new RegistryWire<>(Envelope.class);

  /** A frame of the feature {@code CLIENT} on a link between nodes. */
  sealed interface Envelope {}

  @SuppressWarnings("ArrayRecordComponent") // it is only encoded and decoded
  record Replicated(byte[] batch) implements Envelope {}

  private LeaseCodec() {}

  public static ByteString encode(LeaseBatch batch) {
    return ENVELOPES.encode(new Replicated(BATCHES.encode(batch).toByteArray()));
  }

  public static LeaseBatch decode(ByteString frame) throws WireException {
    var envelope = (Replicated) ENVELOPES.decode(frame);
    return BATCHES.decode(UnsafeByteOperations.unsafeWrap(envelope.batch()));
  }
}
