package io.roster.node.fleet.internal.query;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.net.internal.Waits;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.job.Jobs;
import io.roster.node.fleet.internal.mail.Labels;
import io.roster.node.fleet.internal.shard.Placement;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Gives stored ids the tags and topics that this node's code derives, because a deploy can add or
 * change those. It runs none of a worker's handlers. Thread-safe.
 *
 * <p>A row does not tell which code has written it, so a <i>pass</i> reads all rows of a type. The
 * first search by tag begins one, and so does the start of a node whose type has topics. It is
 * repeated after an import, and after a node has left, which may have had the earlier code.
 */
public final class LabelFill {

  private static final int PAGE = 256;

  /** A pass that has found nothing outdated in this time no longer delays searches. */
  private static final Duration TRUST_AFTER = Duration.ofSeconds(5);

  /** Shorter than the wait of a client. */
  private static final Duration FILL_WAIT = Duration.ofSeconds(15);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  /** A worker that does not store before each reply answers before its write. */
  private static final int FILLS_MAX = 10;

  private static final Duration FILL_PAUSE = Duration.ofMillis(100);

  /** A stored id whose labels differ. {@code lacksAny} if a search would miss it. */
  private record Outdated(ProcessName name, boolean lacksAny) {}

  private final StoreReader reader;
  private final WorkerInspector inspector;
  private final Placement placement;
  private final WorkerTypes types;

  /** By type. Guarded by this. */
  private final Map<String, Pass> passes = new HashMap<>();

  private boolean wasImporting;

  public LabelFill(
      StoreReader reader, WorkerInspector inspector, Placement placement, WorkerTypes types) {
    this.reader = reader;
    this.inspector = inspector;
    this.placement = placement;
    this.types = types;
  }

  /** Call it only while workers can store changes. Does not block. */
  public synchronized void tick(boolean isImporting) {
    if (wasImporting && !isImporting) {
      passes.values().forEach(pass -> pass.isOutdated = true);
    }
    wasImporting = isImporting;
    for (String alias : types.aliases()) {
      WorkerType<?, ?, ?> type = types.get(alias);
      if (type != null && type.traits().topics().isPresent()) {
        var _ = passOf(type, RETRY_DELAY);
      }
    }
  }

  /** Blocks. Throws {@link IllegalStateException} if a search by tag would miss ids. */
  void awaitTags(String alias) {
    WorkerType<?, ?, ?> type = types.get(alias);
    if (type == null || type.traits().tags().isEmpty() || alias.startsWith(Jobs.PREFIX)) {
      return;
    }
    Pass pass = passOf(type, Duration.ZERO);
    Optional<String> problem =
        Waits.await(pass.problem, TRUST_AFTER.minus(pass.age()), Optional.empty());
    if (pass.hasFoundAny) {
      problem = Waits.await(pass.problem, FILL_WAIT, Optional.of("they are being added"));
    }
    if (problem.isPresent()) {
      throw new IllegalStateException(
          "stored ids of %s may lack their tags; try again later: %s"
              .formatted(type, problem.get()));
    }
  }

  /** One pass of a type runs at a time. One that has failed goes on after {@code delay}. */
  private synchronized Pass passOf(WorkerType<?, ?, ?> type, Duration delay) {
    Pass last = passes.get(type.alias());
    List<NodeId> nodes = placement.nodesOf(type.alias());
    if (last == null) {
      return begin(type, nodes, "");
    }
    last.isOutdated |= !nodes.containsAll(last.nodes);
    last.nodes = nodes;
    if (!last.problem.isDone()) {
      return last;
    }
    if (last.isOutdated) {
      return begin(type, nodes, "");
    }
    boolean isDue = last.problem.join().isPresent() && last.age().compareTo(delay) >= 0;
    return isDue ? begin(type, nodes, last.after) : last;
  }

  private Pass begin(WorkerType<?, ?, ?> type, List<NodeId> nodes, String after) {
    var pass = new Pass(type, nodes, after);
    passes.put(type.alias(), pass);
    Thread.ofVirtual().name("labels of " + type.alias()).start(pass::run);
    return pass;
  }

  private final class Pass {
    /** Completes empty when all rows have their labels. */
    final CompletableFuture<Optional<String>> problem = new CompletableFuture<>();

    // Guarded by the outer lock: the type's nodes as last seen, and whether it has to be repeated.
    List<NodeId> nodes;
    boolean isOutdated;

    /** The name up to which it is done. */
    volatile String after;

    volatile boolean hasFoundAny;

    private final WorkerType<?, ?, ?> type;
    private final long startNanos = System.nanoTime();

    Pass(WorkerType<?, ?, ?> type, List<NodeId> nodes, String after) {
      this.type = type;
      this.nodes = nodes;
      this.after = after;
    }

    Duration age() {
      return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    void run() {
      try {
        List<WorkerStore.Listed> page;
        do {
          page = reader.find(store -> store.scan(type.alias(), after, PAGE), List.of());
          fill(page.stream().filter(it -> !it.isDeleted()).map(WorkerStore.Listed::name).toList());
          after = page.isEmpty() ? after : page.getLast().name().value();
        } while (page.size() == PAGE);
        problem.complete(Optional.empty());
      } catch (InterruptedException | RuntimeException | Error e) {
        problem.complete(Optional.of(String.valueOf(e.getMessage())));
      }
    }

    /** Labels that are too many get one try, because they may be those of a later deploy. */
    private void fill(List<ProcessName> names) throws InterruptedException {
      List<Outdated> rest = reader.find(store -> outdated(store, type, names), List.of());
      for (int fills = 0; !rest.isEmpty(); fills++) {
        hasFoundAny = true;
        if (fills == FILLS_MAX) {
          throw new IllegalStateException(
              "worker %s does not store them; its node may have other code, or the cluster is frozen"
                  .formatted(rest.getFirst().name));
        }
        Thread.sleep(FILL_PAUSE.multipliedBy(Math.min(fills, 1)));
        List<ProcessName> asked = rest.stream().map(Outdated::name).toList();
        asked.stream().map(inspector::fillView).toList().forEach(CompletableFuture::join);
        rest =
            reader.find(store -> outdated(store, type, asked), List.<Outdated>of()).stream()
                .filter(Outdated::lacksAny)
                .toList();
      }
    }
  }

  private List<Outdated> outdated(
      WorkerStore store, WorkerType<?, ?, ?> type, List<ProcessName> names) throws StoreException {
    List<WorkerStore.Load> loads =
        names.stream()
            .map(
                it ->
                    new WorkerStore.Load(
                        Ownership.unopened(placement.shardOf(type.alias(), it)), it, false))
            .toList();
    var found = new ArrayList<Outdated>();
    for (int done = 0; done < loads.size(); ) {
      for (Row row : store.loadSome(loads.subList(done, loads.size()))) {
        Outdated one = compare(type, names.get(done++), row);
        if (one != null) {
          found.add(one);
        }
      }
    }
    return found;
  }

  private <S> @Nullable Outdated compare(WorkerType<S, ?, ?> type, ProcessName name, Row loaded) {
    RowBytes row;
    try {
      row = loaded.state().map(RowBytes::decode).orElse(null);
    } catch (IllegalArgumentException _) {
      return null; // the start of its worker reports a damaged row
    }
    if (row == null) {
      return null;
    }
    List<String> stored = row.labels().stream().filter(it -> !it.equals(Labels.DEAD)).toList();
    return StateSnapshot.of(row)
        .flatMap(state -> Labels.ofStored(type, () -> types.codec().decodeState(type, state)))
        .filter(derived -> !derived.equals(stored))
        .map(derived -> new Outdated(name, !stored.containsAll(derived)))
        .orElse(null);
  }
}
