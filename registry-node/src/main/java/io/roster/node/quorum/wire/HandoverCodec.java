package io.roster.node.quorum.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.core.identity.NodeName;
import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import io.roster.proto.quorum.QuorumFrame;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Encodes and decodes what a node with voters announces: a Hello with a prefix of its own, and the
 * stage in place of the receiver. Older releases ignore it.
 */
public final class HandoverCodec {
  private static final ByteString PREFIX = QuorumCodec.prefix(4);
  private static final List<HandoverStage> STAGES = List.of(HandoverStage.values());

  /** A node without voters takes these from a node that has left the default mode. */
  public record Progress(HandoverStage stage, SortedSet<NodeName> voters) {}

  private HandoverCodec() {}

  public static boolean isHandoverFrame(ByteString bytes) {
    return bytes.startsWith(PREFIX);
  }

  public static ByteString encode(Progress progress) {
    var frame = QuorumFrame.newBuilder().setTo(STAGES.indexOf(progress.stage()));
    progress.voters().forEach(it -> frame.getHelloBuilder().addVoters(it.value()));
    return PREFIX.concat(frame.build().toByteString());
  }

  public static Progress decode(ByteString bytes) throws WireException {
    try {
      var frame = QuorumFrame.parseFrom(bytes);
      var voters = new TreeSet<NodeName>();
      for (String voter : frame.getHello().getVotersList()) {
        voters.add(IdentityWire.nodeName(voter));
      }
      if (voters.isEmpty() || frame.getTo() < 0 || frame.getTo() >= STAGES.size()) {
        throw new WireException(
            "expected a known stage and voters, got: " + frame.getTo() + " and " + voters);
      }
      return new Progress(STAGES.get((int) frame.getTo()), voters);
    } catch (InvalidProtocolBufferException e) {
      throw new WireException("expected a stage and voters, got: " + e.getMessage(), e);
    }
  }
}
