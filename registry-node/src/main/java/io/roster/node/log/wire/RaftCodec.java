package io.roster.node.log.wire;

import static io.roster.node.log.wire.StoredLogCodec.each;
import static io.roster.node.log.wire.StoredLogCodec.fromProto;
import static io.roster.node.log.wire.StoredLogCodec.toProto;

import com.google.protobuf.ByteString;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.roster.net.wire.WireException;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogMessage.Raft;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.VoterId;
import io.roster.proto.log.LogProto;
import io.roster.proto.log.LogProto.Raft.Kind;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes MicroRaft's messages, without the fields of its queries, which are unused.
 */
public final class RaftCodec {
  public static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  /** A request omits the entries after this size. Its reply says how far the follower got. */
  private static final int APPEND_BYTES = 512 * 1024;

  /** A receiver allocates memory for each announced chunk. */
  private static final int CHUNKS_MAX = 1 << 14;

  private RaftCodec() {}

  static LogProto.Raft.Builder encode(Raft raft) {
    RaftMessage message = raft.message();
    var out =
        LogProto.Raft.newBuilder()
            .setLog((Long) message.getGroupId())
            .setFrom(toProto(message.getSender()))
            .setTo(toProto(raft.to()))
            .setTerm(message.getTerm())
            .setStored(raft.stored());
    return switch (message) {
      case AppendEntriesRequest it -> encodeAppend(it, out);
      case AppendEntriesSuccessResponse it ->
          out.setKind(Kind.APPENDED)
              .setIndex(it.getLastLogIndex())
              .setFlow(it.getFlowControlSequenceNumber());
      case AppendEntriesFailureResponse it ->
          out.setKind(Kind.NOT_APPENDED)
              .setIndex(it.getExpectedNextIndex())
              .setFlow(it.getFlowControlSequenceNumber());
      case InstallSnapshotRequest it -> encodeSnapshot(it, out);
      case InstallSnapshotResponse it ->
          out.setKind(Kind.NEXT_CHUNK)
              .setIndex(it.getSnapshotIndex())
              .setChunkNumber(it.getRequestedSnapshotChunkIndex())
              .setFlow(it.getFlowControlSequenceNumber());
      case PreVoteRequest it ->
          out.setKind(Kind.ASK_PRE_VOTE)
              .setIndex(it.getLastLogIndex())
              .setIndexTerm(it.getLastLogTerm());
      case PreVoteResponse it -> out.setKind(Kind.PRE_VOTE).setGranted(it.isGranted());
      case VoteRequest it ->
          out.setKind(Kind.ASK_VOTE)
              .setIndex(it.getLastLogIndex())
              .setIndexTerm(it.getLastLogTerm())
              .setSticky(it.isSticky());
      case VoteResponse it -> out.setKind(Kind.VOTE).setGranted(it.isGranted());
      case TriggerLeaderElectionRequest it ->
          out.setKind(Kind.TAKE_OVER)
              .setIndex(it.getLastLogIndex())
              .setIndexTerm(it.getLastLogTerm());
      default -> throw new IllegalArgumentException("expected a message of Raft, got: " + message);
    };
  }

  private static LogProto.Raft.Builder encodeAppend(
      AppendEntriesRequest request, LogProto.Raft.Builder out) {
    long bytes = 0;
    for (var rest = request.getLogEntries().iterator(); rest.hasNext() && bytes < APPEND_BYTES; ) {
      LogProto.Entry entry = toProto(rest.next());
      bytes += entry.getSerializedSize();
      out.addEntries(entry);
    }
    return out.setKind(Kind.APPEND)
        .setIndex(request.getPreviousLogIndex())
        .setIndexTerm(request.getPreviousLogTerm())
        .setCommitted(request.getCommitIndex())
        .setFlow(request.getFlowControlSequenceNumber());
  }

  private static LogProto.Raft.Builder encodeSnapshot(
      InstallSnapshotRequest request, LogProto.Raft.Builder out) {
    SnapshotChunk chunk = request.getSnapshotChunk();
    if (chunk != null) {
      out.setChunkNumber(chunk.getSnapshotChunkIndex()).setChunk((ByteString) chunk.getOperation());
    }
    return out.setKind(Kind.SNAPSHOT)
        .setIndex(request.getSnapshotIndex())
        .setIndexTerm(request.getSnapshotTerm())
        .setChunkCount(request.getTotalSnapshotChunkCount())
        .setSeats(toProto((Seats) request.getGroupMembersView()))
        .setFlow(request.getFlowControlSequenceNumber());
  }

  static Raft decode(LogProto.Raft in) throws WireException {
    Long log = in.getLog();
    VoterId from = fromProto(in.getFrom());
    int term = in.getTerm();
    RaftMessage.RaftMessageBuilder<?> message =
        switch (in.getKind()) {
          case APPEND ->
              MODELS
                  .createAppendEntriesRequestBuilder()
                  .setGroupId(log)
                  .setSender(from)
                  .setTerm(term)
                  .setPreviousLogIndex(in.getIndex())
                  .setPreviousLogTerm(in.getIndexTerm())
                  .setCommitIndex(in.getCommitted())
                  .setLogEntries(each(in.getEntriesList(), StoredLogCodec::fromProto))
                  .setFlowControlSequenceNumber(in.getFlow());
          case APPENDED ->
              MODELS
                  .createAppendEntriesSuccessResponseBuilder()
                  .setGroupId(log)
                  .setSender(from)
                  .setTerm(term)
                  .setLastLogIndex(in.getIndex())
                  .setFlowControlSequenceNumber(in.getFlow());
          case NOT_APPENDED ->
              MODELS
                  .createAppendEntriesFailureResponseBuilder()
                  .setGroupId(log)
                  .setSender(from)
                  .setTerm(term)
                  .setExpectedNextIndex(in.getIndex())
                  .setFlowControlSequenceNumber(in.getFlow());
          case SNAPSHOT ->
              decodeSnapshot(in)
                  .setGroupId(log)
                  .setSender(from)
                  .setTerm(term)
                  .setSnapshottedMembers(List.of(from));
          case NEXT_CHUNK ->
              MODELS
                  .createInstallSnapshotResponseBuilder()
                  .setGroupId(log)
                  .setSender(from)
                  .setTerm(term)
                  .setSnapshotIndex(in.getIndex())
                  .setRequestedSnapshotChunkIndex(in.getChunkNumber())
                  .setFlowControlSequenceNumber(in.getFlow());
          case ASK_PRE_VOTE ->
              MODELS
                  .createPreVoteRequestBuilder()
                  .setGroupId(log)
                  .setSender(from)
                  .setTerm(term)
                  .setLastLogIndex(in.getIndex())
                  .setLastLogTerm(in.getIndexTerm());
          case PRE_VOTE ->
              MODELS
                  .createPreVoteResponseBuilder()
                  .setGroupId(log)
                  .setSender(from)
                  .setTerm(term)
                  .setGranted(in.getGranted());
          case ASK_VOTE ->
              MODELS
                  .createVoteRequestBuilder()
                  .setGroupId(log)
                  .setSender(from)
                  .setTerm(term)
                  .setLastLogIndex(in.getIndex())
                  .setLastLogTerm(in.getIndexTerm())
                  .setSticky(in.getSticky());
          case VOTE ->
              MODELS
                  .createVoteResponseBuilder()
                  .setGroupId(log)
                  .setSender(from)
                  .setTerm(term)
                  .setGranted(in.getGranted());
          case TAKE_OVER ->
              MODELS
                  .createTriggerLeaderElectionRequestBuilder()
                  .setGroupId(log)
                  .setSender(from)
                  .setTerm(term)
                  .setLastLogIndex(in.getIndex())
                  .setLastLogTerm(in.getIndexTerm());
          case KIND_UNSPECIFIED, UNRECOGNIZED ->
              throw new WireException("expected a message of Raft, got: an unknown kind");
        };
    return new Raft(fromProto(in.getTo()), in.getStored(), message.build());
  }

  private static InstallSnapshotRequest.InstallSnapshotRequestBuilder decodeSnapshot(
      LogProto.Raft in) throws WireException {
    int count = in.getChunkCount();
    if (count < 1 || count > CHUNKS_MAX) {
      throw new WireException("expected 1 to " + CHUNKS_MAX + " chunks, got: " + count);
    }
    var part =
        new LogSnapshot(
            Lineage.NONE,
            in.getIndex(),
            in.getIndexTerm(),
            fromProto(in.getSeats()),
            in.getChunk());
    return MODELS
        .createInstallSnapshotRequestBuilder()
        .setSenderLeader(true)
        .setSnapshotIndex(part.index())
        .setSnapshotTerm(part.term())
        .setGroupMembersView(part.seats())
        .setTotalSnapshotChunkCount(count)
        .setSnapshotChunk(in.hasChunk() ? chunk(part, in.getChunkNumber(), count) : null)
        .setFlowControlSequenceNumber(in.getFlow());
  }

  /** The library's form of a snapshot. */
  public static SnapshotEntry toEntry(LogSnapshot snapshot) {
    List<ByteString> pieces = snapshot.pieces();
    var chunks = new ArrayList<SnapshotChunk>();
    pieces.forEach(it -> chunks.add(chunk(snapshot.withImage(it), chunks.size(), pieces.size())));
    return MODELS
        .createSnapshotEntryBuilder()
        .setIndex(snapshot.index())
        .setTerm(snapshot.term())
        .setGroupMembersView(snapshot.seats())
        .setSnapshotChunks(chunks)
        .build();
  }

  private static SnapshotChunk chunk(LogSnapshot part, int number, int count) {
    return MODELS
        .createSnapshotChunkBuilder()
        .setIndex(part.index())
        .setTerm(part.term())
        .setGroupMembersView(part.seats())
        .setSnapshotChunkIndex(number)
        .setSnapshotChunkCount(count)
        .setOperation(part.image())
        .build();
  }
}
