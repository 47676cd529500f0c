package io.roster.node.fleet.internal;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.upgrade.FleetRequest;
import io.roster.node.fleet.internal.upgrade.Upgrade;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The calls of {@code Fleet.start} that wait for a first start. Confined to the fleet's part.
 *
 * <p>A worker that fails its first start is removed only by a declarer that still waits, and that
 * gets the failure. A declarer that has been told that the worker stays then declares it again.
 */
final class Declarations {

  private record Waiting(long generation, CompletableFuture<WorkerStart> result) {}

  /** A declaration that has returned before the first start of this generation was known. */
  private record Promised(long generation, FleetRequest.Start start) {}

  private final ShardHost host;
  private final Duration timeout;
  private final ListMultimap<ProcessName, Waiting> waiting = ArrayListMultimap.create();
  private final Map<ProcessName, Promised> promised = new HashMap<>();

  Declarations(ShardHost host, Duration timeout) {
    this.host = host;
    this.timeout = timeout;
  }

  /** Thread-safe. */
  void submit(FleetRequest request) {
    ProcessRuntime.of(host.runtime.system).onEffect();
    if (host.upgrade.isPresent() && host.upgrade.get().offer(request)) {
      if (request instanceof FleetRequest.Start start) {
        var _ =
            host.runtime.part.after(timeout, () -> start.result().complete(late(request.worker())));
      }
      return;
    }
    if (request instanceof FleetRequest.Stop) {
      host.router.suspend(ShardId.declared(request.worker()));
    }
    host.execute(() -> perform(request));
  }

  void perform(FleetRequest request) {
    switch (request) {
      case FleetRequest.Start start -> declare(start);
      case FleetRequest.Stop(ProcessName name) -> {
        promised.remove(name);
        host.node.undeclare(name);
      }
    }
  }

  private void declare(FleetRequest.Start request) {
    ProcessName name = request.worker();
    CompletableFuture<WorkerStart> result = request.result();
    Optional<String> refusal = host.node.side.cutOff().or(() -> host.refuseChange(0, 1));
    if (refusal.isPresent()) {
      refuseIfNew(request, refusal.get());
      return;
    }
    Optional<Header> proposed =
        host.node.declare(
            name, request.type(), request.args(), stored -> onDeclared(request, stored));
    if (proposed.isEmpty()) {
      result.complete(new WorkerStart.Failed("too many declarations wait for the store"));
      return;
    }
    var start = new Waiting(proposed.get().generation(), result);
    waiting.put(name, start);
    var timer =
        host.runtime.part.after(timeout, () -> promise(request, start.generation, late(name)));
    var _ =
        result.whenComplete(
            (_, _) -> {
              var _ = timer.cancel();
              host.runtime.part.execute(() -> waiting.remove(name, start));
            });
  }

  /** A program that restarts during a freeze declares its workers again. */
  private void refuseIfNew(FleetRequest.Start request, String reason) {
    var _ =
        host.store
            .ask(store -> store.headers(List.of(ShardId.declared(request.worker()))))
            .whenComplete(
                (stored, _) -> {
                  if (stored == null || stored.isEmpty()) {
                    request.result().complete(new WorkerStart.Failed(reason));
                  } else {
                    onDeclared(request, stored.getFirst());
                  }
                });
  }

  private void onDeclared(FleetRequest.Start request, Header stored) {
    ProcessName name = request.worker();
    if (!waiting.containsEntry(name, new Waiting(stored.generation(), request.result()))) {
      promise(
          request,
          stored.generation(),
          new WorkerStart.AlreadyDesired(stored.type(), host.names.table.whereis(name)));
    }
  }

  /** Keeps the request for as long as another declarer may wait. */
  private void promise(FleetRequest.Start request, long generation, WorkerStart outcome) {
    ProcessName name = request.worker();
    if (request.result().complete(outcome) && host.names.table.whereis(name).isEmpty()) {
      var promise = new Promised(generation, request);
      promised.put(name, promise);
      var _ =
          host.runtime.part.after(timeout.multipliedBy(2), () -> promised.remove(name, promise));
    }
  }

  /** The report of the start may have been lost with a link. */
  private WorkerStart late(ProcessName name) {
    return host.names
        .table
        .whereis(name)
        .<WorkerStart>map(WorkerStart.Started::new)
        .orElseGet(
            () ->
                new WorkerStart.Pending(
                    host.refusal(name)
                        .or(() -> host.upgrading().map(Upgrade::describe))
                        .or(host::outage)
                        .or(() -> host.unplaced(ShardId.declared(name)))
                        .orElseGet(() -> host.obstacle(ShardId.declared(name)))));
  }

  /** Removes the worker if its declarer waits here, and then reports the failure to all nodes. */
  void onStartFailed(ShardTraffic.StartFailed failed) {
    ProcessName name = failed.worker();
    long generation = failed.generation();
    if (waiting.get(name).stream()
        .anyMatch(it -> it.generation == generation && !it.result.isDone())) {
      var report = new ShardTraffic.FirstStart(name, generation, 0, failed.failure());
      var _ =
          host.store
              .ask(store -> remove(store, name, generation))
              .whenComplete((_, _) -> host.names.reportStart(report));
    }
  }

  /** If this fails, the report makes the worker's node remove it. */
  private static List<Header> remove(WorkerStore store, ProcessName name, long generation)
      throws StoreException {
    List<Header> found =
        store.headers(List.of(ShardId.declared(name))).stream()
            .filter(it -> it.generation() == generation)
            .toList();
    store.remove(found);
    return found;
  }

  void onFirstStart(NodeId node, ShardTraffic.FirstStart start) {
    WorkerStart outcome;
    if (start.serial() != 0) {
      outcome = new WorkerStart.Started(new Pid(node, start.serial()));
    } else {
      host.running.forget(start.worker());
      host.node.onEnded(ShardId.declared(start.worker()), start.generation());
      outcome =
          start.failure().isEmpty()
              ? new WorkerStart.Ignored()
              : new WorkerStart.Failed(start.failure());
    }
    List.copyOf(waiting.get(start.worker())).stream()
        .filter(one -> one.generation == start.generation())
        .forEach(one -> one.result.complete(outcome));
    Promised promise = promised.get(start.worker());
    if (promise != null && promise.generation == start.generation()) {
      promised.remove(start.worker());
      if (outcome instanceof WorkerStart.Failed) {
        var _ =
            host.node.declare(start.worker(), promise.start.type(), promise.start.args(), _ -> {});
      }
    }
  }
}
