package io.roster.node.log.internal.message;

import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import java.util.ArrayList;
import java.util.List;

/** MicroRaft's messages as records, whose components have the names of its getters. */
public sealed interface RaftPacket extends RaftMessage {
  /** A request omits the entries after this size. Its reply says how far the follower got. */
  int APPEND_BYTES = 512 * 1024;

  record Head(long log, VoterId sender, int term) {}

  record Append(
      Head head,
      long getPreviousLogIndex,
      int getPreviousLogTerm,
      long getCommitIndex,
      List<RaftEntry> entries,
      long getQuerySequenceNumber,
      long getFlowControlSequenceNumber)
      implements RaftPacket, AppendEntriesRequest {
    @Override
    public List<LogEntry> getLogEntries() {
      return List.copyOf(entries);
    }

    public long bytes() {
      return entries.stream().mapToLong(it -> LogMessage.weight(it.step())).sum();
    }

    public Append withoutEntries() {
      return new Append(
          head,
          getPreviousLogIndex,
          getPreviousLogTerm,
          getCommitIndex,
          List.of(),
          getQuerySequenceNumber,
          getFlowControlSequenceNumber);
    }
  }

  record Appended(
      Head head,
      long getLastLogIndex,
      long getQuerySequenceNumber,
      long getFlowControlSequenceNumber)
      implements RaftPacket, AppendEntriesSuccessResponse {}

  record NotAppended(
      Head head,
      long getExpectedNextIndex,
      long getQuerySequenceNumber,
      long getFlowControlSequenceNumber)
      implements RaftPacket, AppendEntriesFailureResponse {}

  /** The leader has dropped entries that the follower lacks, so that must fetch a snapshot. */
  record Compacted(Head head, long index, long flow) implements RaftPacket {
    /** The library replies to this with its commit index. */
    public Append heartbeat() {
      return new Append(head, 0, 0, 0, List.of(), 0, flow);
    }
  }

  record AskPreVote(Head head, long getLastLogIndex, int getLastLogTerm)
      implements RaftPacket, PreVoteRequest {}

  record PreVote(Head head, boolean isGranted) implements RaftPacket, PreVoteResponse {}

  record AskVote(Head head, long getLastLogIndex, int getLastLogTerm, boolean isSticky)
      implements RaftPacket, VoteRequest {}

  record Vote(Head head, boolean isGranted) implements RaftPacket, VoteResponse {}

  record TakeOver(Head head, long getLastLogIndex, int getLastLogTerm)
      implements RaftPacket, TriggerLeaderElectionRequest {}

  Head head();

  @Override
  default Long getGroupId() {
    return head().log;
  }

  @Override
  default VoterId getSender() {
    return head().sender;
  }

  @Override
  default int getTerm() {
    return head().term;
  }

  /** The library's queries are unused, so their sequence number is zero. */
  static RaftPacket of(RaftMessage message) {
    var head =
        new Head((Long) message.getGroupId(), (VoterId) message.getSender(), message.getTerm());
    return switch (message) {
      case AppendEntriesRequest it ->
          new Append(
              head,
              it.getPreviousLogIndex(),
              it.getPreviousLogTerm(),
              it.getCommitIndex(),
              firstOf(it.getLogEntries()),
              0,
              it.getFlowControlSequenceNumber());
      case AppendEntriesSuccessResponse it ->
          new Appended(head, it.getLastLogIndex(), 0, it.getFlowControlSequenceNumber());
      case AppendEntriesFailureResponse it ->
          new NotAppended(head, it.getExpectedNextIndex(), 0, it.getFlowControlSequenceNumber());
      case InstallSnapshotRequest it ->
          new Compacted(head, it.getSnapshotIndex(), it.getFlowControlSequenceNumber());
      case PreVoteRequest it -> new AskPreVote(head, it.getLastLogIndex(), it.getLastLogTerm());
      case PreVoteResponse it -> new PreVote(head, it.isGranted());
      case VoteRequest it ->
          new AskVote(head, it.getLastLogIndex(), it.getLastLogTerm(), it.isSticky());
      case VoteResponse it -> new Vote(head, it.isGranted());
      default -> (TakeOver) message;
    };
  }

  private static List<RaftEntry> firstOf(List<LogEntry> entries) {
    var first = new ArrayList<RaftEntry>();
    long bytes = 0;
    while (first.size() < entries.size() && bytes < APPEND_BYTES) {
      first.add(RaftEntry.of(entries.get(first.size())));
      bytes += LogMessage.weight(first.getLast().step());
    }
    return first;
  }
}
