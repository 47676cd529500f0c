package io.roster.node.fleet.internal;

import com.google.common.collect.Lists;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.scheduler.Deadlines;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.protocol.FleetMessage.Failed.Kind;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Senders that wait for a worker's process. For a worker with an id, waiting is what starts it:
 * this node declares the worker if it is new, and otherwise asks all nodes to wake it. The request
 * is repeated while a sender waits, so no other node has to remember it. If the worker cannot
 * start, its node replies with the reason, and the senders fail.
 *
 * <p>Confined to the fleet's part, except for {@link #locate}.
 */
final class WaitingSenders {
  private static final Duration REPEAT = Duration.ofMillis(100);

  /** Keeps a frame well below the limit of a link. */
  private static final int NAMES_PER_FRAME = 500;

  private final FleetContext fleet;
  private final Reconciliation reconciliation;
  private final Map<ProcessName, List<Sender>> waiting = new HashMap<>();
  private final List<ProcessName> unsent = new ArrayList<>();
  private boolean isRepeating;

  private record Sender(
      Optional<Pid> gone, long deadlineNanos, CompletableFuture<CallResult<Pid>> result) {}

  WaitingSenders(FleetContext fleet, Reconciliation reconciliation) {
    this.fleet = fleet;
    this.reconciliation = reconciliation;
  }

  /** Implements {@code Fleet.locate}. */
  CompletableFuture<CallResult<Pid>> locate(
      ProcessName name, Optional<Pid> gone, Duration timeout) {
    Optional<CallResult<Pid>> found = lookUp(name, gone);
    if (found.isPresent()) {
      return CompletableFuture.completedFuture(found.get());
    }
    var sender =
        new Sender(
            gone, Deadlines.after(Deadlines.saturatedNanos(timeout)), new CompletableFuture<>());
    fleet.execute(() -> add(name, sender));
    String late =
        "worker " + name + " did not run on a connected node within " + timeout.toMillis() + " ms";
    return sender.result.completeOnTimeout(
        CallResult.failed(new CallFailure.NotSent(late)),
        timeout.toMillis(),
        TimeUnit.MILLISECONDS);
  }

  /** Empty if the sender has to wait. */
  private Optional<CallResult<Pid>> lookUp(ProcessName name, Optional<Pid> gone) {
    Optional<Pid> owner =
        fleet.ports.names().whereis(name).filter(pid -> !pid.equals(gone.orElse(null)));
    if (owner.filter(fleet::isReachable).isEmpty() && isWorker(name)) {
      return Optional.empty();
    }
    return Optional.of(
        owner.isPresent()
            ? new CallResult.Replied<>(owner.get())
            : CallResult.failed(new CallFailure.NoSuchName(name)));
  }

  private boolean isWorker(ProcessName name) {
    return fleet.api.isDesired(name) || typeByName(name).isPresent();
  }

  private Optional<WorkerType<?, ?, ?>> typeByName(ProcessName name) {
    return fleet.types.values().stream().filter(type -> type.idOf(name).isPresent()).findAny();
  }

  private void add(ProcessName name, Sender sender) {
    if (!offer(name, sender)) {
      List<Sender> senders = waiting.computeIfAbsent(name, _ -> new ArrayList<>(1));
      senders.add(sender);
      repeatLater();
      if (senders.size() == 1) {
        wake(name);
      }
    }
  }

  /** Answers the senders that can continue. Returns whether any still waits. */
  boolean check(ProcessName name) {
    List<Sender> senders = waiting.get(name);
    if (senders != null) {
      senders.removeIf(sender -> offer(name, sender));
      if (senders.isEmpty()) {
        waiting.remove(name);
      }
    }
    return waiting.containsKey(name);
  }

  /** Returns whether the sender has a result. */
  private boolean offer(ProcessName name, Sender sender) {
    lookUp(name, sender.gone).ifPresent(sender.result::complete);
    return sender.result.isDone();
  }

  private void repeatLater() {
    if (!isRepeating && !waiting.isEmpty()) {
      isRepeating = true;
      fleet.after(REPEAT, this::repeat);
    }
  }

  private void repeat() {
    isRepeating = false;
    repeatLater(); // first, so that it continues after a crash
    waiting.forEach(this::explainDelay);
    List.copyOf(waiting.keySet()).stream().filter(this::check).forEach(this::wake);
  }

  /** Gives the reason, if this node knows one, to the senders that would time out otherwise. */
  private void explainDelay(ProcessName name, List<Sender> senders) {
    for (Sender sender : senders) {
      if (sender.deadlineNanos != Deadlines.NEVER
          && sender.deadlineNanos - System.nanoTime() < 2 * REPEAT.toNanos()) {
        obstacle(name).ifPresent(reason -> sender.result.complete(cannotStart(name, reason)));
      }
    }
  }

  /** Both can end at any moment, so senders wait for as long as they may. */
  private Optional<String> obstacle(ProcessName name) {
    if (fleet.api.isDesired(name) && fleet.api.placeOf(name).isEmpty()) {
      return Optional.of("no node can run it; roles: " + fleet.view.describeRoles());
    }
    return fleet
        .failures
        .find(name)
        .filter(WorkerFailures.Failures::cannotStart)
        .map(WorkerFailures.Failures::reason);
  }

  /** Senders on the node {@code from} wait for these workers. */
  void onWake(NodeName from, List<ProcessName> names) {
    for (ProcessName name : names) {
      reconciliation.wake(name);
      reconciliation.workers.startFailure(name).ifPresent(failed -> fleet.send(from, failed));
    }
  }

  /** Takes the report of any node, including this one. */
  void onFailed(FleetMessage.Failed failed) {
    if (failed.kind() != Kind.STILL_CANNOT_START) {
      fleet.failures.add(failed.name(), failed.reason(), failed.kind() == Kind.CANNOT_START);
    }
    if (failed.kind() != Kind.RESTARTS) {
      fail(failed.name(), failed.reason());
    }
  }

  private void wake(ProcessName name) {
    Optional<DesiredWorker> desired = fleet.table.find(name).filter(DesiredWorker::isDesired);
    if (desired.isEmpty()) {
      typeByName(name).ifPresent(type -> declare(name, type));
    } else if (desired.get().status() != DesiredWorker.Status.NEW) {
      reconciliation.wake(name);
      reconciliation.workers.startFailure(name).ifPresent(this::onFailed);
      unsent.add(name);
      if (unsent.size() == 1) {
        fleet.execute(this::flush);
      }
    }
  }

  private void flush() {
    var names = List.copyOf(unsent);
    unsent.clear();
    Lists.partition(names, NAMES_PER_FRAME)
        .forEach(some -> fleet.broadcast(new FleetMessage.Wake(some)));
  }

  private void declare(ProcessName name, WorkerType<?, ?, ?> type) {
    if (fleet.table.count(type.alias()) >= type.idsMax()) {
      fail(
          name,
          "expected at most %s ids of %s (withIdsMax), got: one more"
              .formatted(type.idsMax(), type));
      return;
    }
    var _ =
        fleet
            .api
            .startAsync(name, type.alias(), "")
            .thenAccept(
                start -> {
                  if (start instanceof WorkerStart.Failed(String reason)) {
                    fail(name, reason);
                  } else if (start instanceof WorkerStart.Ignored) {
                    fail(name, "its init returned ignore");
                  }
                });
  }

  private void fail(ProcessName name, String reason) {
    Objects.requireNonNullElse(waiting.remove(name), List.<Sender>of())
        .forEach(sender -> sender.result.complete(cannotStart(name, reason)));
  }

  private static CallResult<Pid> cannotStart(ProcessName name, String reason) {
    return CallResult.failed(
        new CallFailure.NotSent("worker " + name + " cannot start: " + reason));
  }
}
