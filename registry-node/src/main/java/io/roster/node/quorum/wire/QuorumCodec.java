package io.roster.node.quorum.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.quorum.internal.protocol.QuorumMessage;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import io.roster.proto.quorum.QuorumFrame;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Encodes and decodes the messages of the quorum. */
public final class QuorumCodec {

  /** A message for one incarnation of a node. A later one could mistake it for its own. */
  public record Addressed(long incarnation, QuorumMessage message) {}

  private QuorumCodec() {}

  public static ByteString encode(Addressed addressed) {
    var frame = toProto(addressed.message()).setTo(addressed.incarnation());
    return VoterFrame.QUORUM.wrap(frame.build().toByteString());
  }

  static QuorumFrame.Builder toProto(QuorumMessage message) {
    var frame = QuorumFrame.newBuilder();
    switch (message) {
      case QuorumMessage.Hello(var voters) -> frame.getHelloBuilder().addAllVoters(texts(voters));
      case QuorumMessage.Renew(long round, int extensions, var voters) ->
          frame
              .getRenewBuilder()
              .setRound(round)
              .setExtensions(extensions)
              .addAllVoters(texts(voters));
      case QuorumMessage.Grant(long round, var holders, boolean hasForgotten) -> {
        var grant = frame.getGrantBuilder().setRound(round).setHasForgotten(hasForgotten);
        holders.forEach(node -> grant.addHolders(IdentityWire.toProto(node)));
      }
      case QuorumMessage.Leave() -> frame.setLeave(true);
    }
    return frame;
  }

  private static List<String> texts(Set<NodeName> voters) {
    return voters.stream().map(NodeName::value).toList();
  }

  private static Set<NodeName> names(List<String> texts) throws WireException {
    var voters = new LinkedHashSet<NodeName>();
    for (String voter : texts) {
      voters.add(IdentityWire.nodeName(voter));
    }
    return voters;
  }

  public static Addressed decode(ByteString bytes) throws WireException {
    try {
      var frame = QuorumFrame.parseFrom(VoterFrame.QUORUM.unwrap(bytes));
      return new Addressed(frame.getTo(), decode(frame));
    } catch (InvalidProtocolBufferException e) {
      throw WireException.expected("a message of the quorum", e);
    }
  }

  static QuorumMessage decode(QuorumFrame frame) throws WireException {
    return switch (frame.getMessageCase()) {
      case HELLO -> new QuorumMessage.Hello(names(frame.getHello().getVotersList()));
      case RENEW -> {
        long extensions = Integer.toUnsignedLong(frame.getRenew().getExtensions());
        yield new QuorumMessage.Renew(
            frame.getRenew().getRound(),
            Math.clamp(extensions, 0, TenureTiming.EXTENSIONS_MAX),
            names(frame.getRenew().getVotersList()));
      }
      case GRANT -> {
        var holders = new LinkedHashSet<NodeId>();
        for (var holder : frame.getGrant().getHoldersList()) {
          holders.add(IdentityWire.fromProto(holder));
        }
        yield new QuorumMessage.Grant(
            frame.getGrant().getRound(), holders, frame.getGrant().getHasForgotten());
      }
      case LEAVE -> new QuorumMessage.Leave();
      case MESSAGE_NOT_SET ->
          throw new WireException("expected a message of the quorum, got: an unknown kind");
    };
  }
}
