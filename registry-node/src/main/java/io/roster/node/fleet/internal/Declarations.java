package io.roster.node.fleet.internal;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.store.Header;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.upgrade.FleetRequest;
import io.roster.node.fleet.internal.upgrade.Upgrade;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The calls of {@code Fleet.start} that wait for a first start. Confined to the fleet's part. */
final class Declarations {

  private record Waiting(long generation, CompletableFuture<WorkerStart> result) {}

  private final ShardHost host;
  private final Duration timeout;
  private final ListMultimap<ProcessName, Waiting> waiting = ArrayListMultimap.create();

  Declarations(ShardHost host, Duration timeout) {
    this.host = host;
    this.timeout = timeout;
  }

  /** Thread-safe. */
  void submit(FleetRequest request) {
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
      case FleetRequest.Start(var name, var type, var args, var result) ->
          declare(name, type, args, result);
      case FleetRequest.Stop(ProcessName name) -> host.node.undeclare(name);
    }
  }

  private void declare(
      ProcessName name, String type, ByteString args, CompletableFuture<WorkerStart> result) {
    Optional<String> refusal = host.node.side.cutOff().or(() -> host.refuseChange(0, 1));
    if (refusal.isPresent()) {
      refuseIfNew(name, refusal.get(), result);
      return;
    }
    Optional<Header> proposed =
        host.node.declare(name, type, args, stored -> onDeclared(name, stored, result));
    if (proposed.isEmpty()) {
      result.complete(new WorkerStart.Failed("too many declarations wait for the store"));
      return;
    }
    var start = new Waiting(proposed.get().generation(), result);
    waiting.put(name, start);
    var timer = host.runtime.part.after(timeout, () -> result.complete(late(name)));
    var _ =
        result.whenComplete(
            (_, _) -> {
              var _ = timer.cancel();
              host.runtime.part.execute(() -> waiting.remove(name, start));
            });
  }

  /** A program that restarts during a freeze declares its workers again. */
  private void refuseIfNew(ProcessName name, String reason, CompletableFuture<WorkerStart> result) {
    var _ =
        host.store
            .ask(store -> store.headers(List.of(ShardId.declared(name))))
            .whenComplete(
                (stored, _) -> {
                  if (stored == null || stored.isEmpty()) {
                    result.complete(new WorkerStart.Failed(reason));
                  } else {
                    onDeclared(name, stored.getFirst(), result);
                  }
                });
  }

  private void onDeclared(ProcessName name, Header stored, CompletableFuture<WorkerStart> result) {
    if (!waiting.containsEntry(name, new Waiting(stored.generation(), result))) {
      result.complete(
          new WorkerStart.AlreadyDesired(stored.type(), host.names.table.whereis(name)));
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

  void onFirstStart(NodeId node, ShardTraffic.FirstStart start) {
    WorkerStart outcome;
    if (start.serial() != 0) {
      outcome = new WorkerStart.Started(new Pid(node, start.serial()));
    } else {
      host.node.onEnded(ShardId.declared(start.worker()), start.generation());
      outcome =
          start.failure().isEmpty()
              ? new WorkerStart.Ignored()
              : new WorkerStart.Failed(start.failure());
    }
    List.copyOf(waiting.get(start.worker())).stream()
        .filter(one -> one.generation == start.generation())
        .forEach(one -> one.result.complete(outcome));
  }
}
