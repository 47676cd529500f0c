package io.roster.net.wire;

import io.roster.core.identity.Alias;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.net.codec.ReplyAddresses;

/** Converts identifiers to and from protobuf. */
public final class IdentityWire {
  /** For decoding a type that has no reply handles. */
  public static final ReplyAddresses NO_REPLIES =
      alias -> {
        throw new IllegalStateException("invariant: expected no reply handle, got: " + alias);
      };

  private IdentityWire() {}

  public static io.roster.proto.identity.NodeId toProto(NodeId id) {
    return io.roster.proto.identity.NodeId.newBuilder()
        .setName(id.name().value())
        .setIncarnation(id.incarnation())
        .build();
  }

  public static io.roster.proto.identity.Pid toProto(Pid pid) {
    return io.roster.proto.identity.Pid.newBuilder()
        .setNode(toProto(pid.node()))
        .setSerial(pid.serial())
        .build();
  }

  public static io.roster.proto.identity.Ref toProto(Ref ref) {
    return io.roster.proto.identity.Ref.newBuilder()
        .setNode(toProto(ref.node()))
        .setId(ref.id())
        .build();
  }

  public static io.roster.proto.identity.Alias toProto(Alias alias) {
    return io.roster.proto.identity.Alias.newBuilder()
        .setNode(toProto(alias.node()))
        .setId(alias.id())
        .build();
  }

  public static NodeId fromProto(io.roster.proto.identity.NodeId id) throws WireException {
    return nodeId(id.getName(), id.getIncarnation());
  }

  public static Pid fromProto(io.roster.proto.identity.Pid pid) throws WireException {
    return new Pid(fromProto(pid.getNode()), pid.getSerial());
  }

  public static Ref fromProto(io.roster.proto.identity.Ref ref) throws WireException {
    return new Ref(fromProto(ref.getNode()), ref.getId());
  }

  public static Alias fromProto(io.roster.proto.identity.Alias alias) throws WireException {
    return new Alias(fromProto(alias.getNode()), alias.getId());
  }

  public static NodeId nodeId(String name, long incarnation) throws WireException {
    try {
      return new NodeId(new NodeName(name), incarnation);
    } catch (IllegalArgumentException e) {
      throw new WireException(String.valueOf(e.getMessage()), e);
    }
  }

  public static NodeName nodeName(String name) throws WireException {
    try {
      return new NodeName(name);
    } catch (IllegalArgumentException e) {
      throw new WireException(String.valueOf(e.getMessage()), e);
    }
  }

  public static ProcessName processName(String name) throws WireException {
    try {
      return new ProcessName(name);
    } catch (IllegalArgumentException e) {
      throw new WireException(String.valueOf(e.getMessage()), e);
    }
  }
}
