package io.roster.node.fleet.internal.export;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Sets;
import io.roster.core.internal.log.Loggers;
import io.roster.node.fleet.internal.export.wire.ExportReader;
import io.roster.node.fleet.internal.query.ExportAccess;
import io.roster.node.fleet.internal.query.StoreCall;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.slf4j.Logger;

/** Imports one part of a file on a node. A part is a small export of its own. */
public record Importer(ExportAccess access) {

  private static final Logger LOG = Loggers.of(Importer.class);

  private static final int PART_BYTES = 4 << 20;

  /**
   * What has become of the workers of a part.
   *
   * @param same those that existed with an equal state
   * @param different the names of those that exist with another state, and were left as they are
   * @param refused those that the store has no room for
   * @param unknownTypes the types in the part that no node can run
   */
  public record Report(
      int created,
      int same,
      int replaced,
      List<String> different,
      int refused,
      List<String> unknownTypes) {}

  /** Whether a part with so many workers and bytes must end. */
  public static boolean isFull(int workers, long bytes) {
    return workers >= WorkerStore.BATCH_MAX || bytes >= PART_BYTES;
  }

  /**
   * Writes nothing unless the whole part is valid.
   *
   * @param replaces whether to stop the workers that differ, and create them again
   */
  public Report insert(InputStream part, boolean replaces)
      throws IOException, StoreException, InterruptedException {
    List<Imported> workers = read(part);
    List<Imported.Result> first = insert(workers);
    List<Imported> different = select(workers, first, Imported.Result.DIFFERENT);
    int refused = select(workers, first, Imported.Result.REFUSED).size();
    int replaced = 0;
    if (replaces && access.isFull()) {
      // They would be deleted, and then not created.
      refused += different.size();
      different = List.of();
    } else if (replaces && !different.isEmpty()) {
      Set<Imported> unstopped = stop(different);
      List<Imported> stopped = different.stream().filter(it -> !unstopped.contains(it)).toList();
      List<Imported.Result> second = stopped.isEmpty() ? List.of() : insert(stopped);
      int refusedNow = select(stopped, second, Imported.Result.REFUSED).size();
      different = new ArrayList<>(select(stopped, second, Imported.Result.DIFFERENT));
      replaced = second.size() - refusedNow - different.size();
      different.addAll(unstopped);
      refused += refusedNow;
    }
    Set<String> types = access.types();
    return new Report(
        select(workers, first, Imported.Result.CREATED).size(),
        select(workers, first, Imported.Result.SAME).size(),
        replaced,
        different.stream().map(worker -> worker.name().value()).toList(),
        refused,
        workers.stream().map(Imported::type).distinct().filter(it -> !types.contains(it)).toList());
  }

  private static List<Imported> read(InputStream part) throws IOException {
    var reader = new ExportReader(part);
    var workers = new ArrayList<Imported>();
    var names = new HashSet<List<Object>>();
    long bytes = 0;
    for (Optional<Imported> next = reader.next(); next.isPresent(); next = reader.next()) {
      Imported worker = next.get();
      checkArgument(
          !isFull(workers.size(), bytes),
          "expected a part of at most 1,000 workers or 4 MiB, got: more; use 'roster import'");
      checkArgument(
          names.add(List.of(worker.args().isPresent() ? "" : worker.type(), worker.name())),
          "expected each worker once, got: %s again",
          worker.name());
      workers.add(worker);
      bytes += worker.bytes();
    }
    return workers;
  }

  private List<Imported.Result> insert(List<Imported> workers)
      throws StoreException, InterruptedException {
    try {
      return StoreCall.repeat(() -> access.store().insert(workers));
    } finally {
      access.notice(
          workers.stream().filter(it -> it.args().isPresent()).map(Imported::name).toList());
    }
  }

  /**
   * Each is stopped only once: a second stop could arrive after the insert.
   *
   * @return those whose deletion is not confirmed, and may yet happen
   */
  private Set<Imported> stop(List<Imported> workers) throws InterruptedException {
    Set<Imported> unstopped = Sets.newConcurrentHashSet(workers);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      workers.forEach(worker -> threads.execute(() -> stop(worker, unstopped)));
    }
    access.awaitStops();
    return unstopped;
  }

  private void stop(Imported worker, Set<Imported> unstopped) {
    try {
      access.stop(worker.name());
      unstopped.remove(worker);
    } catch (IllegalStateException e) {
      LOG.debug("import: cannot replace worker {}", worker.name(), e);
    }
  }

  private static List<Imported> select(
      List<Imported> workers, List<Imported.Result> results, Imported.Result wanted) {
    return IntStream.range(0, workers.size())
        .filter(i -> results.get(i) == wanted)
        .mapToObj(workers::get)
        .toList();
  }
}
