package io.roster.node.log.wire;

import static io.roster.node.log.wire.StoredLogCodec.each;
import static io.roster.node.log.wire.StoredLogCodec.fromProto;
import static io.roster.node.log.wire.StoredLogCodec.toProto;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Batch;
import io.roster.node.log.internal.message.LogMessage.Behind;
import io.roster.node.log.internal.message.LogMessage.Changes;
import io.roster.node.log.internal.message.LogMessage.Fetch;
import io.roster.node.log.internal.message.LogMessage.Follow;
import io.roster.node.log.internal.message.LogMessage.Invite;
import io.roster.node.log.internal.message.LogMessage.Piece;
import io.roster.node.log.internal.message.LogMessage.Pledge;
import io.roster.node.log.internal.message.LogMessage.Raft;
import io.roster.node.log.internal.message.LogMessage.Release;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.proto.log.LogProto;
import io.roster.proto.names.NamesFrame;
import io.roster.proto.names.UnregisterAnswer;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Encodes and decodes the messages of the log. They share the feature of the names: a node without
 * the log reads one as the reply to a request that it never made, and ignores it.
 */
public final class LogCodec {
  private static final ByteString REPLY =
      NamesFrame.newBuilder()
          .setUnregisterAnswer(UnregisterAnswer.getDefaultInstance())
          .build()
          .toByteString();

  /** The prefix of the quorum has the reply only once. */
  private static final ByteString PREFIX =
      REPLY
          .concat(REPLY)
          .concat(NamesFrame.newBuilder().setScope("default").build().toByteString());

  private LogCodec() {}

  public static boolean isLogFrame(ByteString bytes) {
    return bytes.startsWith(PREFIX);
  }

  public static ByteString encode(LogMessage message) {
    var out = LogProto.LogFrame.newBuilder();
    switch (message) {
      case Raft raft -> out.setRaft(RaftCodec.encode(raft));
      case Status status -> out.setStatus(encodeStatus(status));
      case Invite(var pledge, var quoted, var replaced) ->
          out.getInviteBuilder()
              .setPledge(toProto(pledge))
              .setQuoted(encodeDisk(quoted))
              .addAllReplaced(replaced.ids());
      case Pledge pledge -> out.setPledge(toProto(pledge));
      case Release(var attempt, var sender) ->
          out.getReleaseBuilder().setAttempt(attempt).setSender(toProto(sender));
      case Fetch fetch -> out.setFetch(encodeFetch(fetch));
      case Piece(var fetch, var total, var part) ->
          out.getPieceBuilder().setFetch(encodeFetch(fetch)).setTotal(total).setPart(toProto(part));
      case Batch batch -> out.setBatch(toProto(batch));
      case Follow(var log, var position, var rewinds) ->
          out.getFollowBuilder().setLog(log).setPosition(position).setRewinds(rewinds);
      case Changes(var log, var position, var changes, var receipt) -> {
        out.getChangesBuilder().setLog(log).setPosition(position).addAllChanges(changes);
        receipt.ifPresent(it -> out.getChangesBuilder().setReceipt(toProto(it)));
      }
      case Behind() -> out.setBehind(true);
    }
    return PREFIX.concat(out.build().toByteString());
  }

  private static LogProto.Fetch.Builder encodeFetch(Fetch fetch) {
    return LogProto.Fetch.newBuilder().setPurpose(fetch.purpose()).setOffset(fetch.offset());
  }

  private static LogProto.Status.Builder encodeStatus(Status status) {
    var out =
        LogProto.Status.newBuilder()
            .setTerm(status.term())
            .setTrouble(status.trouble())
            .setGivesWay(status.givesWay());
    status.disk().ifPresent(it -> out.setDisk(encodeDisk(it)));
    status.voters().forEach(it -> out.addVoters(it.value()));
    status.leader().ifPresent(it -> out.setLeader(it.value()));
    status.lags().forEach((name, lag) -> out.putLags(name.value(), lag));
    return out;
  }

  private static LogProto.VoterDisk.Builder encodeDisk(VoterDisk disk) {
    return LogProto.VoterDisk.newBuilder()
        .setId(toProto(disk.id()))
        .setDurable(disk.isDurable())
        .addAllLineage(disk.lineage().ids())
        .setLastTerm(disk.lastTerm())
        .setLastIndex(disk.lastIndex())
        .setCommitted(toProto(disk.committed()))
        .setLatest(toProto(disk.latest()))
        .addAllRetired(disk.retired());
  }

  public static LogMessage decode(ByteString bytes) throws WireException {
    if (!isLogFrame(bytes)) {
      throw new WireException("expected a message of the log, got: another prefix");
    }
    LogProto.LogFrame frame =
        StoredLogCodec.parse(bytes.substring(PREFIX.size()), LogProto.LogFrame::parseFrom);
    return switch (frame.getMessageCase()) {
      case RAFT -> RaftCodec.decode(frame.getRaft());
      case STATUS -> decode(frame.getStatus());
      case INVITE -> {
        var in = frame.getInvite();
        yield new Invite(
            fromProto(in.getPledge()), decode(in.getQuoted()), new Lineage(in.getReplacedList()));
      }
      case PLEDGE -> fromProto(frame.getPledge());
      case RELEASE ->
          new Release(frame.getRelease().getAttempt(), fromProto(frame.getRelease().getSender()));
      case FETCH -> decode(frame.getFetch());
      case PIECE -> {
        var in = frame.getPiece();
        yield new Piece(decode(in.getFetch()), in.getTotal(), fromProto(in.getPart()));
      }
      case BATCH -> fromProto(frame.getBatch());
      case FOLLOW -> {
        var in = frame.getFollow();
        yield new Follow(in.getLog(), in.getPosition(), in.getRewinds());
      }
      case CHANGES -> {
        var in = frame.getChanges();
        yield new Changes(
            in.getLog(),
            in.getPosition(),
            in.getChangesList(),
            in.hasReceipt() ? Optional.of(fromProto(in.getReceipt())) : Optional.empty());
      }
      case BEHIND -> new Behind();
      case MESSAGE_NOT_SET ->
          throw new WireException("expected a message of the log, got: an unknown kind");
    };
  }

  private static Fetch decode(LogProto.Fetch in) {
    return new Fetch(in.getPurpose(), in.getOffset());
  }

  private static Status decode(LogProto.Status in) throws WireException {
    var lags = new TreeMap<NodeName, Long>();
    for (var lag : in.getLagsMap().entrySet()) {
      lags.put(IdentityWire.nodeName(lag.getKey()), lag.getValue());
    }
    return new Status(
        in.hasDisk() ? Optional.of(decode(in.getDisk())) : Optional.empty(),
        each(in.getVotersList(), IdentityWire::nodeName),
        in.getTerm(),
        in.hasLeader() ? Optional.of(IdentityWire.nodeName(in.getLeader())) : Optional.empty(),
        lags,
        in.getTrouble(),
        in.getGivesWay());
  }

  private static VoterDisk decode(LogProto.VoterDisk in) throws WireException {
    return new VoterDisk(
        fromProto(in.getId()),
        in.getDurable(),
        new Lineage(in.getLineageList()),
        in.getLastTerm(),
        in.getLastIndex(),
        fromProto(in.getCommitted()),
        fromProto(in.getLatest()),
        in.getRetiredList());
  }
}
