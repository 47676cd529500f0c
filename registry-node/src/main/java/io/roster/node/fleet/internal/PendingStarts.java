package io.roster.node.fleet.internal;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The callers that wait for a worker's first start. Confined to the fleet's part. */
final class PendingStarts {
  private final NodeName self;
  private final ListMultimap<ProcessName, CompletableFuture<WorkerStart>> callers =
      ArrayListMultimap.create();

  /** Stopped processes that still owned the name when the new start was requested. */
  private final Map<ProcessName, Pid> previous = new HashMap<>();

  PendingStarts(NodeName self) {
    this.self = self;
  }

  void add(ProcessName name, Optional<Pid> stopped, CompletableFuture<WorkerStart> caller) {
    callers.put(name, caller);
    stopped.ifPresent(pid -> previous.put(name, pid));
  }

  boolean contains(ProcessName name) {
    return callers.containsKey(name);
  }

  /** If two nodes requested the worker concurrently, only one of them reports {@code Started}. */
  void onStarted(DesiredWorker desired, Pid owner) {
    if (!owner.equals(previous.get(desired.name()))) {
      complete(
          desired.name(),
          desired.writer().equals(self)
              ? new WorkerStart.Started(owner)
              : new WorkerStart.AlreadyDesired(desired.workerType(), Optional.of(owner)));
    }
  }

  void onNotStarted(ProcessName name, Optional<String> failure) {
    complete(
        name,
        failure.isPresent() ? new WorkerStart.Failed(failure.get()) : new WorkerStart.Ignored());
  }

  private void complete(ProcessName name, WorkerStart result) {
    previous.remove(name);
    callers.removeAll(name).forEach(caller -> caller.complete(result));
  }

  void timeOut(ProcessName name, CompletableFuture<WorkerStart> caller, String reason) {
    caller.complete(new WorkerStart.Pending(reason));
    callers.get(name).removeIf(CompletableFuture::isDone);
    if (!contains(name)) {
      previous.remove(name);
    }
  }
}
