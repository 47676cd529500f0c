package io.roster.node.log.internal.voter;

import static io.roster.node.log.wire.RaftCodec.MODELS;

import com.google.protobuf.ByteString;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.VoterId;
import io.roster.node.log.internal.message.VoterRecord;
import io.roster.node.log.wire.RaftCodec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/** A {@link VoterStore} as MicroRaft needs it. The library always starts from a snapshot. */
final class RaftStorage implements RaftStore {
  private final VoterStore store;
  private final Executor guard;
  private final Map<Integer, ByteString> received = new TreeMap<>();

  /** The guard runs each write at once, and notices its failure. */
  RaftStorage(VoterStore store, Executor guard) {
    this.store = store;
    this.guard = guard;
  }

  RestoredRaftState restore() {
    VoterRecord voter = store.voter();
    Seats seats = store.snapshot().seats();
    // A stored role could be older than the snapshot, and the library would throw at each start.
    boolean votes = seats.voting().contains(voter.id());
    return new RestoredRaftState(
        MODELS
            .createRaftEndpointPersistentStateBuilder()
            .setLocalEndpoint(voter.id())
            .setVoting(votes)
            .build(),
        seats.at(0),
        MODELS
            .createRaftTermPersistentStateBuilder()
            .setTerm(voter.term())
            .setVotedFor(voter.vote().orElse(null))
            .build(),
        RaftCodec.toEntry(store.snapshot()),
        store.entries());
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState next) {
    var vote = Optional.ofNullable((VoterId) next.getVotedFor());
    guard.execute(() -> store.save(store.voter().withTerm(next.getTerm(), vote)));
  }

  @Override
  public void persistLogEntries(List<LogEntry> entries) {
    guard.execute(() -> entries.forEach(store::append));
  }

  @Override
  public void truncateLogEntriesFrom(long index) {
    guard.execute(() -> store.truncateFrom(index));
  }

  @Override
  public void flush() {
    guard.execute(store::sync);
  }

  /** Gets only the chunks of a leader. The file drops conflicting entries in the same write. */
  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) {
    received.put(chunk.getSnapshotChunkIndex(), (ByteString) chunk.getOperation());
    if (received.size() == chunk.getSnapshotChunkCount()) {
      var snapshot =
          new LogSnapshot(
              store.snapshot().lineage(),
              chunk.getIndex(),
              chunk.getTerm(),
              (Seats) chunk.getGroupMembersView(),
              ByteString.copyFrom(received.values()));
      received.clear();
      guard.execute(() -> store.save(snapshot));
    }
  }

  @Override
  public void deleteSnapshotChunks(long index, int count) {
    received.clear();
  }

  // The stored snapshot covers these three.

  @Override
  public void truncateLogEntriesUntil(long index) {}

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState endpoint) {}

  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) {}
}
