package io.roster.node.fleet.internal;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.machine.Machine;
import io.roster.core.naming.Registration;
import io.roster.core.process.SendResult;
import io.roster.core.server.Init;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.ExitReason.StateUnreachable;
import io.roster.core.signal.Signal;
import io.roster.core.time.Timers;
import io.roster.node.fleet.internal.protocol.DesiredTable;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.Phase;
import io.roster.node.fleet.internal.protocol.WorkerEffect;
import io.roster.node.fleet.internal.protocol.WorkerEffect.Event;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.node.fleet.internal.protocol.WorkerMachine;
import io.roster.node.fleet.internal.protocol.WorkerSetup;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.WorkerRecord.Branch;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process of one worker without a database. Its {@link WorkerMachine} decides when the server
 * handles messages and when its output is sent. The package-private methods are thread-safe.
 *
 * <p>It runs the machine without a {@code Host}: results of the store must overtake the mailbox,
 * and timers must not be reset for every message.
 */
@SuppressWarnings("NullAway.Init") // init sets the machine
final class WorkerProcess<S, M, A> extends ServerHost<S, M, A> {

  static final ExitReason NOT_DESIRED = new ExitReason.Shutdown("no longer desired");

  private static final Logger LOG = LoggerFactory.getLogger(WorkerProcess.class);
  private static final Duration WAKE_TIMEOUT = Duration.ofMillis(250);
  private static final long TIMER_MIN_NANOS = 1_000_000;

  /** Called on any thread. */
  interface Listener {
    void onEvent(WorkerProcess<?, ?, ?> process, Event event);

    /** The process has exited, and an heir continues. */
    void onRestart(WorkerProcess<?, ?, ?> process, ExitReason reason);

    /** The last process has exited. */
    void onExit(WorkerProcess<?, ?, ?> process, ExitReason reason);
  }

  private enum Wake {
    RESULT,
    TICK
  }

  private final DesiredTable table;
  private final DesiredWorker desired;
  private final Function<Pid, WorkerSetup> setup;
  private final Listener listener;
  private final WorkerClock clock;

  /** Results of the store and the names, added by any thread. */
  private final Queue<WorkerInput> asyncResults = new ConcurrentLinkedQueue<>();

  /** Immediate results of effects. */
  private final Queue<WorkerInput> results = new ArrayDeque<>();

  private WorkerMachine machine;
  private boolean isServing;
  private boolean isRefusing;
  private long tickNanos = Machine.NEVER;
  private Timers.Scheduled tick = () -> false;

  /** Completes when the last heir has the name. */
  private @Nullable CompletableFuture<Boolean> renamed;

  /** Whether another process may have got the held messages. */
  private boolean hasEncodedBacklog;

  private volatile @Nullable Epoch epoch;

  WorkerProcess(
      FleetContext fleet,
      DesiredWorker desired,
      WorkerType<S, M, A> type,
      Function<Pid, WorkerSetup> setup,
      Listener listener) {
    super(fleet, desired.name(), type);
    this.desired = desired;
    this.setup = setup;
    this.listener = listener;
    table = fleet.table;
    clock = new WorkerClock(system, fleet.part);
  }

  @Override
  void watch(Pid process) {
    system.whenExited(
        process,
        reason -> {
          if (process.equals(pid())) {
            listener.onExit(this, reason);
          }
        });
  }

  /** Empty unless the process has decided to exit. */
  Optional<ExitReason> exitReason() {
    return Optional.ofNullable(exitReason);
  }

  /** The last epoch with which the process tried to open its record. */
  Optional<Epoch> epoch() {
    return Optional.ofNullable(epoch);
  }

  @Override
  Init<Object> onInit() {
    machine = new WorkerMachine(setup.apply(self.pid()));
    return Init.<Object>ok(name).thenContinue(new WorkerInput.Start());
  }

  @Override
  boolean isControl(Object message) {
    return message instanceof WorkerInput || message instanceof Wake;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // two messages may be equal
  void proceed(Object item) {
    if (item == Wake.TICK) {
      tickNanos = Machine.NEVER;
      performAll(machine.tick(clock.now()));
    } else if (item instanceof WorkerInput input) {
      feed(input);
    } else if (!isServing) {
      meter.hold(item);
    }
    feedAsyncResults();
    if (isRefusing) {
      held.drain(0).forEach(call -> self.refuse(call, new StateUnreachable(name)));
    }
    if (mayServe() && !server.isStarted()) {
      WorkerInput result = inputOf(restartServer(desired.args()));
      feed(result instanceof WorkerInput.Loaded ? new WorkerInput.Restarted() : result);
    }
    while (mayServe()) {
      Object next = held.next();
      if (next == null) {
        break;
      }
      serve(next, next == item);
      if (hasCrashed()) {
        return;
      }
      feedAsyncResults();
    }
    if (exitReason != null && !hasEncodedBacklog) {
      // These calls have not run, so their senders try the next process.
      held.drain(0).forEach(call -> self.refuse(call, ExitReason.noProcess()));
    }
  }

  private boolean mayServe() {
    return isServing && !isInheriting && exitReason == null;
  }

  @Override
  void beforeHandler() {
    if (machine.phase() == Phase.IDLE) {
      feed(new WorkerInput.Called()); // the handler may wait for this worker's name
    }
  }

  @Override
  void onHandled(@Nullable ExitReason stop) {
    feed(new WorkerInput.Handled(handled));
    if (stop != null) {
      onStop(stop);
    }
  }

  @Override
  void onStop(ExitReason reason) {
    feed(new WorkerInput.Stop(reason, isFinal(reason)));
  }

  @Override
  CompletableFuture<Boolean> whenRenamed() {
    var named = new CompletableFuture<Boolean>();
    renamed = named;
    return named;
  }

  @Override
  void onRestart(ExitReason reason) {
    listener.onRestart(this, reason);
  }

  @Override
  int beforeWaiting() {
    long wakeNanos = machine.wakeNanos();
    if (wakeNanos < tickNanos) {
      long now = clock.now();
      tickNanos = Math.max(wakeNanos, now + TIMER_MIN_NANOS);
      var _ = tick.cancel();
      tick = clock.timers().after(Duration.ofNanos(tickNanos - now), () -> wake(Wake.TICK));
    }
    return held.size() + output.size();
  }

  /** After a move, only the new process may reply to the callers in the state. */
  @Override
  boolean maySendAtExit(ExitReason reason) {
    return !(reason instanceof ExitReason.Moved);
  }

  @Override
  public void terminate(ExitReason reason, Object unused) throws Exception {
    var _ = tick.cancel();
    super.terminate(reason, unused);
  }

  // The runtime beside user code

  @Override
  void enterUserCode() {
    super.enterUserCode();
    // Either this sees a result, or the thread that adds it sees the run.
    if (!asyncResults.isEmpty()) {
      runs.requestAssist();
    }
  }

  @Override
  public void assist() {
    if (machine.phase() != Phase.RUNNING) {
      return;
    }
    for (var pending = asyncResults.iterator(); pending.hasNext(); ) {
      WorkerInput result = pending.next();
      if (machine.allowsDuringHandler(result)) {
        pending.remove();
        feed(result);
      }
    }
    performAll(machine.tickDuringHandler(clock.now()));
  }

  private void wake(Wake cause) {
    send(cause);
    runs.requestAssist();
  }

  // The machine

  private void addAsyncResult(WorkerInput result) {
    asyncResults.add(result);
    wake(Wake.RESULT);
  }

  private void feedAsyncResults() {
    for (var result = asyncResults.poll(); result != null; result = asyncResults.poll()) {
      feed(result);
    }
  }

  private void feed(WorkerInput input) {
    clock.onInput(input);
    performAll(machine.handle(input, clock.now()));
  }

  private void performAll(List<WorkerEffect> effects) {
    if (clock.follow(machine.phase())) {
      tickNanos = Machine.NEVER;
    }
    effects.forEach(this::perform);
    if (!results.isEmpty()) {
      feed(results.remove());
    }
  }

  private void perform(WorkerEffect effect) {
    switch (effect) {
      case WorkerEffect.Submit(var operation) -> submit(operation);
      case WorkerEffect.Refuse() -> {
        isRefusing = true;
        self.setLabel(name + ", state cannot be reached");
      }
      case WorkerEffect.Load(var stored) -> results.add(load(stored));
      case WorkerEffect.RegisterName(Epoch by) -> registerName(by);
      case WorkerEffect.ReleaseName() -> fleet.ports.names().unregisterAsync(name, self.pid());
      case WorkerEffect.Resume() -> isServing = true;
      case WorkerEffect.Suspend() -> isServing = false;
      case WorkerEffect.Encode() ->
          results.add(new WorkerInput.Encoded(server.encoded().orElseThrow()));
      case WorkerEffect.Release(long count) -> output.release(count);
      case WorkerEffect.Merge(var branches) -> results.add(merge(branches));
      case WorkerEffect.Send(var to, var message) -> fleet.send(to.name(), message);
      case WorkerEffect.EncodeBacklog() -> {
        hasEncodedBacklog = true;
        results.add(new WorkerInput.BacklogEncoded(held.encode(this::refuseUnmovable)));
      }
      case WorkerEffect.AddBacklog(var messages) -> held.addBacklog(messages, calls);
      case WorkerEffect.FindOwner(Epoch own) -> findOwner(own);
      case WorkerEffect.Forward(Pid to, int skipped, long uncertain) ->
          forward(to, skipped, uncertain);
      case WorkerEffect.Exit(ExitReason reason) -> exitReason = reason;
      case Event event -> {
        LOG.debug("worker {} {}: {}", name, self.pid(), event);
        listener.onEvent(this, event);
      }
    }
  }

  private void submit(RecordOperation operation) {
    if (operation instanceof RecordOperation.Open open) {
      epoch = open.epoch();
    }
    fleet.ports.records().submit(operation, it -> addAsyncResult(new WorkerInput.Answered(it)));
  }

  private WorkerInput load(Optional<ByteString> stored) {
    isRefusing = false;
    return inputOf(startServer(desired.args(), stored));
  }

  private WorkerInput inputOf(Init<S> init) {
    return switch (init) {
      case Init.Ok<S> _ -> new WorkerInput.Loaded(server.encoded());
      case Init.Ignore<S>() -> new WorkerInput.Ignored();
      case Init.Stop<S>(ExitReason reason) -> new WorkerInput.Stop(reason, false);
      case Init.Fail<S>(ExitReason reason) -> new WorkerInput.Stop(reason, false);
    };
  }

  private WorkerInput merge(List<Branch> branches) {
    var merged = new ArrayList<Epoch>();
    var kept = new ArrayList<Epoch>();
    for (Branch branch : branches) {
      try {
        if (server.merge(branch.state())) {
          merged.add(branch.epoch());
          continue;
        }
      } catch (Exception e) {
        LOG.warn("worker {}: cannot merge the state from the other side of a split", name, e);
      }
      kept.add(branch.epoch());
    }
    return new WorkerInput.Merged(merged, kept);
  }

  private void refuseUnmovable(Signal.Message message, String why) {
    Ref caller = message.monitor();
    if (caller != null) {
      fleet.probes.refuse(
          OpenCalls.addressOf(caller),
          "worker %s moved, and the message cannot be encoded: %s".formatted(name, why));
    }
  }

  private void registerName(Epoch by) {
    var registration = fleet.ports.names().supersedeAsync(name, self.pid(), by.toText());
    CompletableFuture<Boolean> named = renamed;
    renamed = null;
    if (named != null) {
      var _ = registration.thenRun(() -> named.complete(true));
    }
    var _ =
        registration.thenAccept(
            result ->
                addAsyncResult(
                    result instanceof Registration.Registered
                        ? new WorkerInput.NameRegistered()
                        : new WorkerInput.NameLost()));
  }

  private void findOwner(Epoch own) {
    var later = fleet.ports.names().claim(name).filter(claim -> claim.isFencing(own.toText()));
    if (later.isPresent()) {
      // Without a link, forwarded messages would be lost. The machine asks again.
      if (fleet.isReachable(later.get().owner())) {
        results.add(new WorkerInput.OwnerFound(later.get().owner()));
      }
    } else if (!table.isDesired(name, desired.generation())) {
      results.add(new WorkerInput.Stop(NOT_DESIRED, true));
    } else if (type.isPerId() && machine.phase() == Phase.REPLACED) {
      // The successor may be idle, and this process has messages for it.
      var _ = fleet.api.locate(name, Optional.of(self.pid()), WAKE_TIMEOUT);
    }
  }

  private void forward(Pid to, int skipped, long uncertain) {
    self.sendThrough(Runnable::run);
    output.forget(uncertain).forEach(call -> self.refuse(call, WRITE_UNCERTAIN));
    var messages = new ArrayList<>(output.drop(uncertain));
    messages.addAll(held.drain(skipped));
    for (Signal.Message message : messages) {
      // A caller that timed out may already have retried the call on the new process.
      if (!system.dropIfExpired(message)
          && !(SignalGateway.of(system).deliver(self.pid(), to, message)
              instanceof SendResult.Delivered)) {
        self.refuse(message, new ExitReason.NoConnection(to.nodeName()));
      }
    }
  }
}
