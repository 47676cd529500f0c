package io.roster.node.names.wire;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.wire.IdentityWire;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.proto.names.ClaimColumns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts claims to and from protobuf. Invalid values cause {@link IllegalArgumentException}. */
final class ClaimCodec {

  private record Known(NodeId id, io.roster.proto.identity.NodeId encoded) {}

  /** Recent node ids, because each claim has two. Threads may race: the entries are immutable. */
  private static final @Nullable Known[] KNOWN = new Known[1_021];

  private ClaimCodec() {}

  static IllegalArgumentException unknownKind() {
    return new IllegalArgumentException("an unknown kind");
  }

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

  /** Returns false if the claim has optional fields, or another node than the earlier ones. */
  static boolean addTo(ClaimColumns.Builder columns, Claim claim) {
    NodeId node = claim.owner().node();
    if (claim.replaces().isPresent()
        || !claim.metadata().isEmpty()
        || !claim.id().node().equals(node)) {
      return false;
    }
    if (!columns.hasNode()) {
      columns.setNode(known(node).encoded);
    } else if (!decode(columns.getNode()).equals(node)) {
      return false;
    }
    columns
        .addNames(claim.name().value())
        .addEpochs(claim.epoch())
        .addSince(claim.since())
        .addSerials(claim.owner().serial())
        .addNumbers(claim.id().number());
    return true;
  }

  /** Returns a list that the caller may change. */
  static List<Claim> decode(ClaimColumns columns) {
    int count = columns.getNamesCount();
    if (columns.getEpochsCount() != count
        || columns.getSinceCount() != count
        || columns.getSerialsCount() != count
        || columns.getNumbersCount() != count) {
      throw new IllegalArgumentException("expected columns of equal length");
    }
    var claims = new ArrayList<Claim>(count);
    for (int i = 0; i < count; i++) {
      NodeId node = decode(columns.getNode());
      claims.add(
          new Claim(
              new ProcessName(columns.getNames(i)),
              columns.getEpochs(i),
              columns.getSince(i),
              new Pid(node, columns.getSerials(i)),
              new RegistrationId(node, columns.getNumbers(i)),
              Optional.empty(),
              Map.of()));
    }
    return claims;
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
