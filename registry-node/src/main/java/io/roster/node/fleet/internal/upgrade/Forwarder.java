package io.roster.node.fleet.internal.upgrade;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.shard.Router;
import io.roster.node.fleet.internal.shard.Shard;
import io.roster.node.fleet.internal.standin.FleetRequest;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.upgrade.format.DesiredMessage;
import io.roster.node.fleet.internal.upgrade.format.DesiredWorker;
import io.roster.worker.WorkerType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Passes messages, starts and stops to the old nodes, in order for each worker. What they cannot
 * take waits, and goes to the shards at the switch. Confined to the fleet's part, except for the
 * methods {@code offer}, {@link #isOver} and {@link #close}.
 */
final class Forwarder {
  /** Keeps a frame well below the limit of a link. */
  private static final int NAMES_PER_FRAME = 500;

  private sealed interface Waiting {
    ProcessName worker();
  }

  private record Sending(ShardId shard, ShardEnvelope envelope) implements Waiting {
    @Override
    public ProcessName worker() {
      return envelope.worker();
    }
  }

  private record Requesting(FleetRequest request) implements Waiting {
    @Override
    public ProcessName worker() {
      return request.worker();
    }
  }

  private final Upgrade upgrade;
  private final Upgrade.Host host;
  private final DesiredList list;
  private final Queue<Waiting> inbox = new ConcurrentLinkedQueue<>();
  private final Map<ProcessName, Deque<Waiting>> waiting = new ConcurrentHashMap<>();
  private final AtomicInteger size = new AtomicInteger();

  /** The starts that the old nodes have got, until their workers run. */
  private final Map<ProcessName, FleetRequest.Start> starting = new ConcurrentHashMap<>();

  private volatile boolean isOver;

  Forwarder(Upgrade upgrade, Upgrade.Host host, DesiredList list) {
    this.upgrade = upgrade;
    this.host = host;
    this.list = list;
  }

  boolean isOver() {
    return isOver;
  }

  /** Returns false after the switch. */
  boolean offer(ShardId shard, ShardEnvelope envelope) {
    if (!isOver && (size.get() >= Router.HELD_MAX || !envelope.reserve())) {
      envelope.fail(new CallFailure.Overloaded(null, size.get()));
      return true;
    }
    return offer(new Sending(shard, envelope));
  }

  /** Returns false after the switch. */
  boolean offer(FleetRequest request) {
    if (!isOver && size.get() >= Router.HELD_MAX) {
      throw new IllegalStateException(
          "expected at most %d requests that wait for the upgrade, got: one more"
              .formatted(Router.HELD_MAX));
    }
    return offer(new Requesting(request));
  }

  private boolean offer(Waiting next) {
    synchronized (inbox) {
      if (isOver) {
        return false;
      }
      inbox.add(next);
    }
    size.incrementAndGet();
    host.part().execute(this::takeInbox);
    return true;
  }

  private void takeInbox() {
    Waiting next = inbox.poll();
    if (next != null) {
      Deque<Waiting> queue =
          waiting.computeIfAbsent(next.worker(), _ -> new ConcurrentLinkedDeque<>());
      queue.add(next);
      if (queue.size() == 1 && !advance(next.worker())) {
        wake(List.of(next.worker()));
      }
    }
  }

  /** The name or the entry of a worker has changed. Thread-safe. */
  void onChanged(ProcessName name) {
    if (waiting.containsKey(name) || starting.containsKey(name)) {
      host.part().execute(() -> advance(name));
    }
  }

  /** Returns whether nothing waits for this worker any more. */
  boolean advance(ProcessName name) {
    FleetRequest.Start start = starting.get(name);
    if (start != null) {
      processOf(name).ifPresent(pid -> start.result().complete(new WorkerStart.Started(pid)));
    }
    Deque<Waiting> queue = waiting.get(name);
    while (queue != null && !queue.isEmpty() && list.isLoaded() && pass(queue.element())) {
      queue.remove();
      size.decrementAndGet();
    }
    return queue == null || (queue.isEmpty() && waiting.remove(name, queue));
  }

  /** Returns false if it has to wait. */
  private boolean pass(Waiting next) {
    ProcessName name = next.worker();
    Optional<DesiredWorker> entry = list.findDesired(name);
    return switch (next) {
      case Requesting(FleetRequest.Start start) when entry.isPresent() -> {
        start
            .result()
            .complete(new WorkerStart.AlreadyDesired(entry.get().workerType(), processOf(name)));
        yield true;
      }
      case Requesting(FleetRequest.Start start) -> change(() -> declare(start));
      case Requesting(FleetRequest.Stop _) -> change(() -> list.stop(name));
      case Sending(ShardId _, ShardEnvelope stop) when stop.kind().isStop() ->
          change(
              () -> {
                list.stop(name);
                stop.deliver(Pid.outside(host.transport().self()));
              });
      case Sending(ShardId shard, ShardEnvelope envelope) when entry.isEmpty() ->
          !shard.isDeclared() && declareId(shard.name(), envelope);
      case Sending(ShardId _, ShardEnvelope envelope) -> deliver(entry.orElseThrow(), envelope);
    };
  }

  /** The list must not change once the last old node leaves, because the conversion reads it. */
  private boolean change(Runnable change) {
    boolean isAllowed = upgrade.hasOldWorkers();
    if (isAllowed) {
      change.run();
    }
    return isAllowed;
  }

  private void declare(FleetRequest.Start start) {
    starting.put(start.worker(), start);
    list.declare(start.worker(), start.type(), start.args());
  }

  /** Returns true if the envelope is refused. */
  private boolean declareId(String alias, ShardEnvelope envelope) {
    int idsMax = host.type(alias).map(WorkerType::idsMax).orElse(Integer.MAX_VALUE);
    if (list.table.count(alias) >= idsMax) {
      String excess =
          "expected at most %d ids of %s (withIdsMax), got: one more".formatted(idsMax, alias);
      envelope.fail(Activation.cannotStart(envelope.worker(), excess));
      return true;
    }
    var _ = change(() -> list.declare(envelope.worker(), alias, host.emptyArgs()));
    return false;
  }

  private boolean deliver(DesiredWorker entry, ShardEnvelope envelope) {
    if (Shard.failIfOtherType(envelope, entry.workerType())) {
      return true;
    }
    Optional<Pid> process = processOf(entry.name());
    process.ifPresent(envelope::deliver);
    return process.isPresent();
  }

  /**
   * While the entry is new, the name may belong to a stopped worker. On a leaving node that has no
   * successor, the worker stops, and would fail the calls that it holds.
   */
  private Optional<Pid> processOf(ProcessName name) {
    return list.findDesired(name)
        .filter(entry -> !entry.isNew() && upgrade.hasOldWorkers())
        .flatMap(_ -> upgrade.workers.processOf(name))
        .filter(pid -> host.transport().isLinked(pid.node()));
  }

  /** {@code failure} is empty if the worker's {@code init} has returned "ignore". */
  void onNotStarted(ProcessName name, Optional<String> failure) {
    FleetRequest.Start start = starting.remove(name);
    if (start != null) {
      start
          .result()
          .complete(
              failure
                  .<WorkerStart>map(WorkerStart.Failed::new)
                  .orElseGet(WorkerStart.Ignored::new));
    }
    refuse(name, failure.orElse("its init returned ignore"));
  }

  void refuse(ProcessName name, String reason) {
    CallFailure refusal = Activation.cannotStart(name, reason);
    fail(name, envelope -> !envelope.kind().isStop(), () -> refusal);
  }

  private void fail(
      ProcessName name, Predicate<ShardEnvelope> isFailing, Supplier<CallFailure> failure) {
    Deque<Waiting> queue = waiting.get(name);
    for (var rest = queue == null ? Collections.<Waiting>emptyIterator() : queue.iterator();
        rest.hasNext(); ) {
      if (rest.next() instanceof Sending(ShardId _, ShardEnvelope envelope)
          && isFailing.test(envelope)) {
        rest.remove();
        size.decrementAndGet();
        envelope.fail(failure.get());
      }
    }
  }

  /** Old nodes do not remember a wake, so it is repeated while a sender waits. */
  void tick() {
    starting.values().removeIf(start -> start.result().isDone());
    var unanswered = new ArrayList<ProcessName>();
    for (ProcessName name : List.copyOf(waiting.keySet())) {
      if (list.isLoaded() && isUndeclared(name)) {
        fail(name, _ -> true, () -> new CallFailure.NoSuchName(name));
      }
      fail(
          name,
          ShardEnvelope::isDue,
          () ->
              new CallFailure.NotSent(
                  "worker %s did not run in time: %s".formatted(name, upgrade.describe())));
      if (!advance(name)) {
        unanswered.add(name);
      }
    }
    wake(unanswered);
  }

  /** Only a tick asks this, because a declaration may still be on its way from another node. */
  private boolean isUndeclared(ProcessName name) {
    return list.findDesired(name).isEmpty()
        && requireNonNull(waiting.get(name)).stream()
            .allMatch(it -> it instanceof Sending sending && sending.shard.isDeclared());
  }

  private void wake(List<ProcessName> names) {
    Lists.partition(names, NAMES_PER_FRAME)
        .forEach(some -> list.broadcast(new DesiredMessage.Wake(some)));
  }

  /** Passes everything to the shards. No lock is held meanwhile, because an envelope may fail. */
  void handOver() {
    waiting.values().forEach(queue -> queue.forEach(this::toShards));
    waiting.clear();
    while (!isOver) {
      for (Waiting next = inbox.poll(); next != null; next = inbox.poll()) {
        toShards(next);
      }
      synchronized (inbox) {
        isOver = inbox.isEmpty();
      }
    }
  }

  /** Later envelopes go to the router, which refuses them too. */
  void close(CallFailure failure) {
    synchronized (inbox) {
      isOver = true;
    }
    Stream.concat(inbox.stream(), waiting.values().stream().flatMap(Deque::stream))
        .forEach(
            next -> {
              if (next instanceof Sending sending) {
                sending.envelope.fail(failure);
              }
            });
  }

  private void toShards(Waiting next) {
    switch (next) {
      case Sending(ShardId shard, ShardEnvelope envelope) -> host.route(shard, envelope);
      case Requesting(FleetRequest request) -> host.perform(request);
    }
  }
}
