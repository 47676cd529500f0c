package io.roster.node.fleet.internal.host.job;

import io.roster.core.identity.ProcessName;
import io.roster.net.codec.CodecException;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.node.fleet.internal.mail.Labels;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Finds the stored jobs of one type, without starting their workers. Futures complete on the part.
 */
record JobSearch(JobCalls calls) {

  private static final int PAGE = 1_000;

  /** Passes on the keys with a tag, oldest first. The next page waits for the last one's future. */
  CompletableFuture<Boolean> forEachPage(
      String tag, Function<List<String>, CompletableFuture<?>> onPage) {
    var done = new CompletableFuture<Boolean>();
    readPage(Labels.tag(calls.keepers().alias(), tag), "", onPage, done);
    return done;
  }

  private void readPage(
      String label,
      String after,
      Function<List<String>, CompletableFuture<?>> onPage,
      CompletableFuture<Boolean> done) {
    var _ =
        calls
            .ports()
            .lanes()
            .search(store -> store.labelled(label, after, PAGE))
            .thenCompose(page -> onPage.apply(keysOf(page)).thenApply(_ -> page))
            .whenComplete(
                (page, failure) -> {
                  if (failure != null) {
                    done.completeExceptionally(failure);
                  } else if (page.size() < PAGE) {
                    done.complete(true);
                  } else {
                    readPage(label, page.getLast().value(), onPage, done);
                  }
                });
  }

  private List<String> keysOf(List<ProcessName> names) {
    return names.stream().flatMap(name -> calls.keepers().idOf(name).stream()).toList();
  }

  /** Those of the jobs that this node may start. Jobs with large rows count as one owner's. */
  CompletableFuture<List<JobTurns.Entry>> waitingOf(List<String> keys) {
    return keys.isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : calls.ports().lanes().search(store -> read(store, keys));
  }

  private List<JobTurns.Entry> read(WorkerStore store, List<String> keys) throws StoreException {
    var entries = new ArrayList<JobTurns.Entry>();
    var small = new ArrayList<String>();
    List<Long> sizes = store.sizes(loadsOf(keys));
    for (int i = 0; i < keys.size(); i++) {
      if (sizes.get(i) > WorkerStore.SMALL_BYTES_MAX) {
        entries.add(unread(keys.get(i)));
      } else {
        small.add(keys.get(i));
      }
    }
    List<Row> rows = small.isEmpty() ? List.of() : store.load(loadsOf(small));
    for (int i = 0; i < rows.size(); i++) {
      entryOf(small.get(i), rows.get(i)).ifPresent(entries::add);
    }
    return entries;
  }

  private List<WorkerStore.Load> loadsOf(List<String> keys) {
    return keys.stream()
        .map(
            key ->
                new WorkerStore.Load(
                    Ownership.unopened(calls.shardOf(key)), calls.keepers().nameOf(key), false))
        .toList();
  }

  private Optional<JobTurns.Entry> entryOf(String key, Row row) {
    JobPorts ports = calls.ports();
    try {
      StateSnapshot stored =
          row.state().map(RowBytes::decode).flatMap(StateSnapshot::of).orElse(null);
      if (stored == null) {
        return Optional.empty();
      }
      JobState state = ports.services().types().codec().decodeState(calls.keepers(), stored);
      boolean isFree =
          state.isFreeFor(
              Optional.of(ports.system().node()),
              ports.side()::contains,
              ports.services().clock().millis());
      return isFree ? Optional.of(JobTurns.Entry.of(key, state)) : Optional.empty();
    } catch (CodecException | IllegalArgumentException _) {
      return Optional.of(unread(key)); // the start of its worker reports the damage
    }
  }

  private static JobTurns.Entry unread(String key) {
    return new JobTurns.Entry(key, "", 0, false);
  }
}
