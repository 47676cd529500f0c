package io.roster.testkit.raft;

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
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A store that acts like one appended file: a crash keeps a random prefix of the unsynced writes.
 */
final class SimRaftDisk implements RaftStore {
  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private final List<Runnable> unsynced = new ArrayList<>();
  private final NavigableMap<Long, LogEntry> entries = new TreeMap<>();
  private final List<SnapshotChunk> partial = new ArrayList<>();
  private @Nullable SnapshotEntry snapshot;
  private @Nullable RaftEndpointPersistentState endpoint;
  private @Nullable RaftGroupMembersView founders;
  private RaftTermPersistentState term = MODELS.createRaftTermPersistentStateBuilder().build();
  private long syncsLeft = Long.MAX_VALUE;
  private boolean failsAfterSnapshot;

  /** Fails every later sync until the next crash. This stops a voter in the middle of a task. */
  void failAfter(int syncs) {
    syncsLeft = syncs;
  }

  /** Stores nothing between the next complete snapshot and the next crash. */
  void failAfterSnapshot() {
    failsAfterSnapshot = true;
  }

  void crash(RandomGenerator random) {
    if (!failsAfterSnapshot) {
      unsynced.subList(0, random.nextInt(unsynced.size() + 1)).forEach(Runnable::run);
    }
    unsynced.clear();
    partial.clear();
    syncsLeft = Long.MAX_VALUE;
    failsAfterSnapshot = false;
  }

  /** Returns nothing unless a voter has completed its first start on this disk. */
  Optional<RestoredRaftState> recover(Set<Workaround> workarounds) {
    if (endpoint == null || founders == null) {
      return Optional.empty();
    }
    if (snapshot != null) {
      var last = entries.get(snapshot.getIndex());
      if (workarounds.contains(Workaround.DROP_CONFLICTING_LOG)
          && last != null
          && last.getTerm() != snapshot.getTerm()) {
        entries.clear();
      }
      var id = endpoint.getLocalEndpoint();
      if (workarounds.contains(Workaround.PROMOTE_FROM_SNAPSHOT)
          && snapshot.getGroupMembersView().getVotingMembers().contains(id)) {
        endpoint =
            MODELS
                .createRaftEndpointPersistentStateBuilder()
                .setLocalEndpoint(id)
                .setVoting(true)
                .build();
      }
    }
    return Optional.of(
        new RestoredRaftState(endpoint, founders, term, snapshot, List.copyOf(entries.values())));
  }

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState next) throws IOException {
    unsynced.add(() -> endpoint = next);
    flush();
  }

  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView next) throws IOException {
    unsynced.add(() -> founders = next);
    flush();
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState next) throws IOException {
    unsynced.add(() -> term = next);
    flush();
  }

  @Override
  public void persistLogEntries(List<LogEntry> batch) {
    batch.forEach(entry -> unsynced.add(() -> entries.put(entry.getIndex(), entry)));
  }

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) {
    unsynced.add(() -> store(chunk));
  }

  @Override
  public void truncateLogEntriesFrom(long first) {
    unsynced.add(() -> entries.tailMap(first).clear());
  }

  @Override
  public void truncateLogEntriesUntil(long last) {
    unsynced.add(() -> entries.headMap(last + 1).clear());
  }

  @Override
  public void deleteSnapshotChunks(long index, int count) {
    unsynced.add(() -> partial.removeIf(chunk -> chunk.getIndex() == index));
  }

  @Override
  public void flush() throws IOException {
    if (syncsLeft-- <= 0) {
      throw new IOException("simulated disk failure");
    }
    unsynced.forEach(Runnable::run);
    unsynced.clear();
  }

  private void store(SnapshotChunk chunk) {
    partial.add(chunk);
    var chunks = new TreeMap<Integer, SnapshotChunk>();
    partial.stream()
        .filter(it -> it.getIndex() == chunk.getIndex())
        .forEach(it -> chunks.put(it.getSnapshotChunkIndex(), it));
    if (chunks.size() == chunk.getSnapshotChunkCount()) {
      snapshot =
          MODELS
              .createSnapshotEntryBuilder()
              .setTerm(chunk.getTerm())
              .setIndex(chunk.getIndex())
              .setSnapshotChunks(List.copyOf(chunks.values()))
              .setGroupMembersView(chunk.getGroupMembersView())
              .build();
      partial.removeIf(it -> it.getIndex() <= chunk.getIndex());
      if (failsAfterSnapshot) {
        failAfter(0);
      }
    }
  }
}
