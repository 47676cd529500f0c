package io.roster.node.names.wire;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.wire.IdentityWire;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts claims to and from protobuf. Invalid values cause {@link IllegalArgumentException}. */
final class ClaimCodec {

  private record Known(NodeId id, io.roster.proto.identity.NodeId encoded) {}

  /** Recent node ids, because each claim has two. Threads may race: the entries are immutable. */
  private static final @Nullable Known[] KNOWN = new Known[1_021];

  private ClaimCodec() {}

  static io.roster.proto.names.Claim encode(Claim claim) {
    var builder =
        io.roster.proto.names.Claim.newBuilder()
            .setName(claim.name().value())
            .setEpoch(claim.epoch())
            .setSince(claim.since())
            .setOwner(encode(claim.owner()))
            .setId(encode(claim.id()));
    // Even an empty map costs as much as the other fields together.
    if (!claim.metadata().isEmpty()) {
      builder.putAllMetadata(claim.metadata());
    }
    claim.replaces().ifPresent(id -> builder.setReplaces(encode(id)));
    return builder.build();
  }

  static Claim decode(io.roster.proto.names.Claim claim) {
    return new Claim(
        new ProcessName(claim.getName()),
        claim.getEpoch(),
        claim.getSince(),
        decode(claim.getOwner()),
        decode(claim.getId()),
        claim.hasReplaces() ? Optional.of(decode(claim.getReplaces())) : Optional.empty(),
        claim.getMetadataCount() == 0 ? Map.of() : claim.getMetadataMap());
  }

  static io.roster.proto.names.RegistrationId encode(RegistrationId id) {
    return io.roster.proto.names.RegistrationId.newBuilder()
        .setNode(known(id.node()).encoded)
        .setNumber(id.number())
        .build();
  }

  static RegistrationId decode(io.roster.proto.names.RegistrationId id) {
    return new RegistrationId(decode(id.getNode()), id.getNumber());
  }

  static io.roster.proto.identity.Pid encode(Pid pid) {
    return io.roster.proto.identity.Pid.newBuilder()
        .setNode(known(pid.node()).encoded)
        .setSerial(pid.serial())
        .build();
  }

  static Pid decode(io.roster.proto.identity.Pid pid) {
    return new Pid(decode(pid.getNode()), pid.getSerial());
  }

  private static NodeId decode(io.roster.proto.identity.NodeId node) {
    Known known = KNOWN[slot(node.getIncarnation())];
    return known != null
            && known.id.incarnation() == node.getIncarnation()
            && known.id.name().value().equals(node.getName())
        ? known.id
        : known(new NodeId(new NodeName(node.getName()), node.getIncarnation())).id;
  }

  private static Known known(NodeId node) {
    int slot = slot(node.incarnation());
    Known known = KNOWN[slot];
    if (known == null || !known.id.equals(node)) {
      known = new Known(node, IdentityWire.toProto(node));
      KNOWN[slot] = known;
    }
    return known;
  }

  private static int slot(long incarnation) {
    return (int) Math.floorMod(incarnation, (long) KNOWN.length);
  }
}
