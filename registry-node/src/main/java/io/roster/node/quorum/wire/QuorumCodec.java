package io.roster.node.quorum.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.quorum.internal.protocol.QuorumMessage;
import io.roster.node.quorum.internal.protocol.QuorumMessage.Ownership;
import io.roster.node.quorum.internal.protocol.QuorumMessage.Question;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import io.roster.proto.names.NamesFrame;
import io.roster.proto.names.UnregisterAnswer;
import io.roster.proto.quorum.QuorumFrame;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Encodes and decodes the messages of the quorum. They share the feature of the names: a node
 * without the quorum reads one as the reply to a request that it never made, and ignores it.
 */
public final class QuorumCodec {
  /** Far above any real ticket, and safe to increment. */
  private static final long TICKET_MAX = 1L << 62;

  /** A message about names starts with its scope, so it never has this prefix. */
  private static final ByteString PREFIX =
      NamesFrame.newBuilder()
          .setUnregisterAnswer(UnregisterAnswer.getDefaultInstance())
          .build()
          .toByteString()
          .concat(NamesFrame.newBuilder().setScope("default").build().toByteString());

  /** A message for one incarnation of a node. A later one could mistake it for its own. */
  public record Addressed(long incarnation, QuorumMessage message) {}

  private QuorumCodec() {}

  public static boolean isQuorumFrame(ByteString bytes) {
    return bytes.startsWith(PREFIX);
  }

  public static ByteString encode(Addressed addressed) {
    var frame = QuorumFrame.newBuilder().setTo(addressed.incarnation());
    switch (addressed.message()) {
      case QuorumMessage.Hello(var voters) ->
          frame.getHelloBuilder().addAllVoters(voters.stream().map(NodeName::value).toList());
      case QuorumMessage.Renew(long round, int extensions, boolean isSkippable) ->
          frame
              .getRenewBuilder()
              .setRound(round)
              .setExtensions(extensions)
              .setSkippable(isSkippable);
      case QuorumMessage.Grant(long round, var holders, var skippable) -> {
        var grant = frame.getGrantBuilder().setRound(round);
        holders.forEach(
            node ->
                grant
                    .addHolders(IdentityWire.toProto(node))
                    .addSkippable(skippable.contains(node)));
      }
      case QuorumMessage.Leave() -> frame.setLeave(true);
      case QuorumMessage.Ask(var questions) -> {
        var ask = frame.getAskBuilder();
        questions.forEach(question -> ask.addQuestions(encode(question)));
      }
      case QuorumMessage.Tell(var ownerships, long era) -> {
        var tell = frame.getTellBuilder().setEra(era);
        ownerships.forEach(ownership -> tell.addOwnerships(encode(ownership)));
      }
    }
    return PREFIX.concat(frame.build().toByteString());
  }

  private static io.roster.proto.quorum.Ownership encode(Ownership ownership) {
    var out = io.roster.proto.quorum.Ownership.newBuilder();
    ownership.owner().ifPresent(pid -> out.setOwner(IdentityWire.toProto(pid)));
    out.setListsRivals(ownership.rivals().isPresent());
    ownership.rivals().orElse(Set.of()).forEach(node -> out.addRivals(IdentityWire.toProto(node)));
    return out.setQuestion(encode(ownership.question())).setReserved(ownership.reserved()).build();
  }

  private static io.roster.proto.quorum.Question encode(Question question) {
    return io.roster.proto.quorum.Question.newBuilder()
        .setName(question.name().value())
        .setTicket(question.ticket())
        .build();
  }

  public static Addressed decode(ByteString bytes) throws WireException {
    try {
      var frame = QuorumFrame.parseFrom(bytes);
      return new Addressed(frame.getTo(), decode(frame));
    } catch (InvalidProtocolBufferException e) {
      throw new WireException("expected a message of the quorum, got: " + e.getMessage(), e);
    }
  }

  private static QuorumMessage decode(QuorumFrame frame) throws WireException {
    return switch (frame.getMessageCase()) {
      case HELLO -> {
        var voters = new LinkedHashSet<NodeName>();
        for (String voter : frame.getHello().getVotersList()) {
          voters.add(IdentityWire.nodeName(voter));
        }
        yield new QuorumMessage.Hello(voters);
      }
      case RENEW -> {
        long extensions = Integer.toUnsignedLong(frame.getRenew().getExtensions());
        yield new QuorumMessage.Renew(
            frame.getRenew().getRound(),
            Math.clamp(extensions, 0, TenureTiming.EXTENSIONS_MAX),
            frame.getRenew().getSkippable());
      }
      case GRANT -> decode(frame.getGrant());
      case LEAVE -> new QuorumMessage.Leave();
      case ASK -> {
        var questions = new ArrayList<Question>();
        for (var question : frame.getAsk().getQuestionsList()) {
          questions.add(decode(question));
        }
        yield new QuorumMessage.Ask(questions);
      }
      case TELL -> {
        var ownerships = new ArrayList<Ownership>();
        for (var ownership : frame.getTell().getOwnershipsList()) {
          ownerships.add(decode(ownership));
        }
        yield new QuorumMessage.Tell(ownerships, frame.getTell().getEra());
      }
      case MESSAGE_NOT_SET ->
          throw new WireException("expected a message of the quorum, got: an unknown kind");
    };
  }

  private static QuorumMessage decode(io.roster.proto.quorum.Grant grant) throws WireException {
    var holders = new LinkedHashSet<NodeId>();
    var skippable = new LinkedHashSet<NodeId>();
    for (int i = 0; i < grant.getHoldersCount(); i++) {
      NodeId holder = IdentityWire.fromProto(grant.getHolders(i));
      holders.add(holder);
      if (i < grant.getSkippableCount() && grant.getSkippable(i)) {
        skippable.add(holder);
      }
    }
    return new QuorumMessage.Grant(grant.getRound(), holders, skippable);
  }

  private static Ownership decode(io.roster.proto.quorum.Ownership ownership) throws WireException {
    var rivals = new LinkedHashSet<NodeId>();
    for (var rival : ownership.getRivalsList()) {
      rivals.add(IdentityWire.fromProto(rival));
    }
    return new Ownership(
        decode(ownership.getQuestion()),
        ownership.hasOwner()
            ? Optional.of(IdentityWire.fromProto(ownership.getOwner()))
            : Optional.empty(),
        ownership.getReserved(),
        ownership.getListsRivals() ? Optional.of(rivals) : Optional.empty());
  }

  private static Question decode(io.roster.proto.quorum.Question question) throws WireException {
    long ticket = question.getTicket();
    if (ticket < 1 || ticket > TICKET_MAX) {
      throw new WireException("expected a ticket from 1 to " + TICKET_MAX + ", got: " + ticket);
    }
    return new Question(IdentityWire.processName(question.getName()), ticket);
  }
}
