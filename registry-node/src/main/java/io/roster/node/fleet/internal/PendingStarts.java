package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Who waits for the first start of a worker. Confined to the fleet's thread. */
final class PendingStarts {

  private final NodeName self;
  private final FleetLinks links;
  private final Map<ProcessName, List<CompletableFuture<WorkerStart>>> waiting = new HashMap<>();

  /** The stopped processes that had names of {@link #waiting} when the wait began. */
  private final Map<ProcessName, Pid> former = new HashMap<>();

  PendingStarts(NodeName self, FleetLinks links) {
    this.self = self;
    this.links = links;
  }

  void add(ProcessName name, Optional<Pid> stopped, CompletableFuture<WorkerStart> waiter) {
    waiting.computeIfAbsent(name, _ -> new ArrayList<>()).add(waiter);
    stopped.ifPresent(pid -> former.put(name, pid));
  }

  boolean isAwaited(ProcessName name) {
    return waiting.containsKey(name);
  }

  /**
   * A worker has started, and {@code owner} has its name as far as this node has heard. If two
   * nodes wished for it at once, only one wish stands.
   */
  void started(DesiredWorker wish, Pid owner) {
    if (!owner.equals(former.get(wish.name()))) {
      answer(
          wish.name(),
          wish.writer().equals(self)
              ? new WorkerStart.Started(owner)
              : new WorkerStart.AlreadyDesired(wish.workerType(), Optional.of(owner)));
    }
  }

  /** Tells the node that wished for a worker why it does not run. */
  void tell(DesiredWorker wish, FleetMessage.Outcome outcome) {
    if (wish.writer().equals(self)) {
      answer(wish.name(), outcome);
    } else {
      var _ = links.send(wish.writer(), new FleetMessage.FirstStart(wish.name(), outcome));
    }
  }

  void answer(ProcessName name, FleetMessage.Outcome outcome) {
    answer(
        name,
        switch (outcome) {
          case FleetMessage.Outcome.Ignored() -> new WorkerStart.Ignored();
          case FleetMessage.Outcome.Failed(String reason) -> new WorkerStart.Failed(reason);
        });
  }

  void answer(ProcessName name, WorkerStart outcome) {
    former.remove(name);
    List<CompletableFuture<WorkerStart>> told = waiting.remove(name);
    if (told != null) {
      told.forEach(waiter -> waiter.complete(outcome));
    }
  }

  /** Ends the wait of one, who has waited long enough. */
  void giveUp(ProcessName name, CompletableFuture<WorkerStart> waiter, WorkerStart outcome) {
    waiter.complete(outcome);
    List<CompletableFuture<WorkerStart>> others = waiting.get(name);
    if (others != null && others.removeIf(CompletableFuture::isDone) && others.isEmpty()) {
      waiting.remove(name);
      former.remove(name);
    }
  }
}
