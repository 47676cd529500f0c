package io.roster.node.log.internal.voter;

import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.RaftEntry;
import io.roster.node.log.internal.message.Seats;
import io.roster.node.log.internal.message.VoterId;
import io.roster.node.log.internal.message.VoterRecord;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * A {@link VoterStore} as MicroRaft needs it. The library always starts from a snapshot, but knows
 * only its index, term and seats.
 */
final class RaftStorage implements RaftStore {
  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private final VoterStore store;
  private final Executor guard;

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
        entryOf(store.snapshot()),
        List.copyOf(store.entries()));
  }

  static SnapshotEntry entryOf(LogSnapshot snapshot) {
    return MODELS
        .createSnapshotEntryBuilder()
        .setIndex(snapshot.index())
        .setTerm(snapshot.term())
        .setGroupMembersView(snapshot.seats())
        .setSnapshotChunks(List.of())
        .build();
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState next) {
    var vote = Optional.ofNullable((VoterId) next.getVotedFor());
    guard.execute(() -> store.save(store.voter().withTerm(next.getTerm(), vote)));
  }

  @Override
  public void persistLogEntries(List<LogEntry> entries) {
    guard.execute(() -> entries.forEach(it -> store.append(RaftEntry.of(it))));
  }

  /** The library next appends an entry at this index, which replaces them. */
  @Override
  public void truncateLogEntriesFrom(long index) {}

  @Override
  public void flush() {
    guard.execute(store::sync);
  }

  // The stored snapshot covers the rest.

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) {}

  @Override
  public void deleteSnapshotChunks(long index, int count) {}

  @Override
  public void truncateLogEntriesUntil(long index) {}

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState endpoint) {}

  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) {}
}
