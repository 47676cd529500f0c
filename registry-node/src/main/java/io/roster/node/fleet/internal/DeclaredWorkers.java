package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds the process of a declared worker whose type the sender states. Thread-safe.
 *
 * <p>A start may return on one node before the others know of it. So this node asks all connected
 * nodes before it reports that the worker is not declared.
 */
final class DeclaredWorkers {

  /** Limits the wait for a node that hangs, or is too old to know the query. */
  private static final long QUERY_MILLIS_MAX = 1_000;

  private final FleetContext fleet;
  private final AtomicInteger queuedStops = new AtomicInteger();
  private final Map<Long, Query> sent = new ConcurrentHashMap<>();

  // Confined to the fleet's part.
  private final Map<ProcessName, CompletableFuture<Boolean>> unsent = new HashMap<>();
  private long nextId;

  private record Query(Set<NodeId> unanswered, CompletableFuture<Boolean> done) {}

  private record Lookup(
      ProcessName name,
      String type,
      Optional<Pid> gone,
      CompletableFuture<CallResult<Pid>> result) {}

  DeclaredWorkers(FleetContext fleet) {
    this.fleet = fleet;
  }

  /** Runs {@code stop} on the fleet's part. Later lookups see its effect. */
  void enqueueStop(Runnable stop) {
    queuedStops.incrementAndGet();
    fleet.execute(
        () -> {
          try {
            stop.run();
          } finally {
            queuedStops.decrementAndGet();
          }
        });
  }

  /** Like {@code Fleet.locate}, but fails unless the name is declared with this type. */
  CompletableFuture<CallResult<Pid>> locate(
      ProcessName name, String type, Optional<Pid> gone, Duration timeout) {
    var lookup = new Lookup(name, type, gone, new CompletableFuture<>());
    if (queuedStops.get() == 0 && refusal(lookup).isEmpty()) {
      awaitProcess(lookup, timeout);
    } else {
      fleet.execute(() -> awaitDeclaration(lookup, timeout));
    }
    if (lookup.result.isDone()) {
      return lookup.result;
    }
    long millis = TimeUnit.MILLISECONDS.convert(timeout);
    String late = "worker " + name + " did not run on a connected node within " + millis + " ms";
    return lookup.result.completeOnTimeout(
        CallResult.failed(new CallFailure.NotSent(late)), millis, TimeUnit.MILLISECONDS);
  }

  private Optional<CallResult<Pid>> refusal(Lookup lookup) {
    Optional<String> declared =
        fleet
            .table
            .find(lookup.name)
            .filter(DesiredWorker::isDesired)
            .map(DesiredWorker::workerType);
    if (declared.isEmpty()) {
      return Optional.of(CallResult.failed(new CallFailure.NoSuchName(lookup.name)));
    }
    return declared.get().equals(lookup.type)
        ? Optional.empty()
        : notSent(
            "expected worker %s to have type %s, got: %s"
                .formatted(lookup.name, lookup.type, declared.get()));
  }

  /** A worker cannot start while another process has its name. */
  private Optional<CallResult<Pid>> refusalOfOwner(ProcessName name) {
    return fleet
        .ports
        .names()
        .claim(name)
        .filter(claim -> !claim.isFenced())
        .flatMap(
            claim ->
                notSent(
                    "the name %s belongs to process %s, which is not a worker"
                        .formatted(name, claim.owner())));
  }

  private static Optional<CallResult<Pid>> notSent(String reason) {
    return Optional.of(CallResult.failed(new CallFailure.NotSent(reason)));
  }

  private void awaitDeclaration(Lookup lookup, Duration timeout) {
    if (refusal(lookup).isEmpty()) {
      awaitProcess(lookup, timeout);
      return;
    }
    if (unsent.isEmpty()) {
      fleet.execute(this::flush);
    }
    var _ =
        unsent
            .computeIfAbsent(lookup.name, _ -> new CompletableFuture<>())
            .thenRun(
                () ->
                    refusal(lookup)
                        .ifPresentOrElse(
                            lookup.result::complete, () -> awaitProcess(lookup, timeout)));
  }

  private void awaitProcess(Lookup lookup, Duration timeout) {
    var located = fleet.api.locate(lookup.name, lookup.gone, timeout);
    var _ =
        located.thenAccept(
            // The worker may have been stopped and declared again in the meantime.
            found ->
                lookup.result.complete(
                    refusal(lookup).or(() -> refusalOfOwner(lookup.name)).orElse(found)));
    var _ = lookup.result.whenComplete((_, _) -> located.cancel(false));
  }

  private void flush() {
    var queries = Map.copyOf(unsent);
    unsent.clear();
    queries.forEach(this::ask);
  }

  private void ask(ProcessName name, CompletableFuture<Boolean> done) {
    var peers = new HashSet<>(fleet.ports.transport().peers());
    if (peers.isEmpty()) {
      done.complete(true);
      return;
    }
    long id = nextId++;
    sent.put(id, new Query(peers, done));
    var _ =
        done.completeOnTimeout(false, QUERY_MILLIS_MAX, TimeUnit.MILLISECONDS)
            .thenRun(() -> sent.remove(id));
    fleet.broadcast(new FleetMessage.Query(id, name));
  }

  /** Runs on the fleet's part. */
  void onQuery(NodeId from, FleetMessage.Query query) {
    fleet.send(from.name(), new FleetMessage.Answer(query.id(), fleet.table.find(query.name())));
  }

  /** Runs on the fleet's part, after the table has got the answer's entry. */
  void onAnswer(NodeId from, long id) {
    Query query = sent.get(id);
    if (query != null && query.unanswered.remove(from) && query.unanswered.isEmpty()) {
      query.done.complete(true);
    }
  }
}
