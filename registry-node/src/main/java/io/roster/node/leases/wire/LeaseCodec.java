package io.roster.node.leases.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.core.identity.NodeId;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import io.roster.node.leases.internal.message.LeaseBatch;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;

/** Encodes a {@link LeaseBatch} as one of the registry's frames between nodes. */
public final class LeaseCodec {
  private static final RegistryWire<LeaseBatch> BATCHES = new RegistryWire<>(LeaseBatch.class);

  private LeaseCodec() {}

  public static ByteString encode(LeaseBatch batch) {
    return RegistryWire.NODES.encode(
        new RegistryWire.Replicated(BATCHES.encode(batch).toByteArray()));
  }

  public static ClientLeaseInput decode(NodeId from, ByteString frame) throws WireException {
    RegistryWire.BetweenNodes message = RegistryWire.NODES.decode(frame);
    return message instanceof RegistryWire.Replicated(byte[] batch)
        ? new ClientLeaseInput.Received(
            from, BATCHES.decode(UnsafeByteOperations.unsafeWrap(batch)))
        : new ClientLeaseInput.ReceivedFromOld(from, message);
  }
}
