package io.roster.testkit.workers;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.node.fleet.internal.HeldOutput;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.MoveMessage.HeldMessage;
import io.roster.node.fleet.internal.protocol.Phase;
import io.roster.node.fleet.internal.protocol.WorkerEffect;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.node.fleet.internal.protocol.WorkerMachine;
import io.roster.node.fleet.internal.protocol.WorkerSetup;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.WorkerRecord.Branch;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A worker process: the real machine, with a server that appends to a {@link SimState}. */
final class SimWorker {

  private final SimHost host;

  private final WorkerSetup setup;
  private final WorkerMachine machine;

  /** Handled before messages. */
  private final Deque<WorkerInput> inputs = new ArrayDeque<>();

  private final Deque<SimRequest> backlog = new ArrayDeque<>();
  private final Deque<SimRequest> mailbox = new ArrayDeque<>();

  private final HeldOutput output = new HeldOutput();

  private SimState entries = new SimState(0);
  private Optional<Epoch> epoch = Optional.empty();
  private long handled;
  private int releases;
  private boolean isBusy;

  /** The server's {@code init} is running, which blocks the process. */
  private boolean isStarting;

  private boolean isServing;
  private boolean isRefusing;
  private boolean hasRun;
  private boolean hasExited;
  private long tickNanos = Long.MAX_VALUE;

  private boolean isTickDue;

  SimWorker(SimHost host, WorkerSetup setup) {
    this.host = host;

    this.setup = setup;
    this.machine = new WorkerMachine(setup);
  }

  SimHost host() {
    return host;
  }

  ProcessName name() {
    return desired().name();
  }

  DesiredWorker desired() {
    return setup.desired();
  }

  boolean hasRun() {
    return hasRun;
  }

  /** How often it has released its name because it was idle. */
  int releases() {
    return releases;
  }

  Pid pid() {
    return setup.self();
  }

  Phase phase() {
    return machine.phase();
  }

  SimState entries() {
    return entries;
  }

  Optional<Epoch> epoch() {
    return epoch;
  }

  static int args(DesiredWorker desired) {
    return desired.args().asReadOnlyByteBuffer().getInt();
  }

  void input(WorkerInput input) {
    inputs.add(input);
    proceed();
  }

  void deliver(SimRequest request) {
    mailbox.add(request);
    proceed();
  }

  void kill() {
    end(ExitReason.killed());
  }

  private void proceed() {
    if (isBusy) {
      return;
    }
    isBusy = true;
    boolean isDone = false;
    while (!isDone && !isStarting && !hasExited) {
      Deque<SimRequest> held = backlog.isEmpty() ? mailbox : backlog;
      if (!inputs.isEmpty()) {
        WorkerInput input = inputs.remove();
        performAll(input, machine.handle(input, host.nowNanos()));
      } else if (isTickDue) {
        isTickDue = false;
        performAll("tick", machine.tick(host.nowNanos()));
      } else if (isServing && !held.isEmpty()) {
        serve(held.remove());
      } else if (isRefusing && !held.isEmpty()) {
        host.answer(held.remove(), new SimRequest.Answer.NoProcess());
      } else {
        isDone = true;
      }
    }
    isBusy = false;
    wake();
  }

  private void performAll(Object cause, List<WorkerEffect> effects) {
    host.note(() -> pid() + " " + cause + " -> " + phase() + " " + effects);
    effects.forEach(this::perform);
  }

  private void wake() {
    long atNanos = Math.max(machine.wakeNanos(), host.nowNanos());
    if (!hasExited && atNanos < tickNanos) {
      tickNanos = atNanos;
      host.scheduler().after(Duration.ofNanos(atNanos - host.nowNanos()), () -> tick(atNanos));
    }
  }

  private void tick(long atNanos) {
    if (atNanos == tickNanos) {
      tickNanos = Long.MAX_VALUE;
      isTickDue = true;
      proceed();
    }
  }

  private void serve(SimRequest request) {
    if (!request.isRead()) {
      int attempt = entries.attempt(request.entry());
      if (attempt == 0) {
        entries.append(request.entry(), request.attempt());
      } else if (attempt == request.attempt()) {
        host.checker().repeated(request);
      }
    }
    handled++;
    var answer = new SimRequest.Answer.Entries(entries.args(), entries.length(), entries.hash());
    output.begin(handled);
    output.remember(new Signal.Message(request));
    output.execute(() -> host.answer(request, answer));
    inputs.add(new WorkerInput.Handled(handled));
  }

  private void perform(WorkerEffect effect) {
    switch (effect) {
      case WorkerEffect.Submit(var operation) -> {
        if (operation instanceof RecordOperation.Open open) {
          epoch = Optional.of(open.epoch());
        }
        host.submit(operation, answer -> input(new WorkerInput.Answered(answer)));
      }
      case WorkerEffect.Refuse() -> isRefusing = true;
      case WorkerEffect.Load(var state) -> {
        isRefusing = false;
        load(state);
      }
      case WorkerEffect.RegisterName(Epoch by) -> host.takeName(this, by);
      case WorkerEffect.ReleaseName() -> {
        releases++;
        host.releaseName(this);
      }
      case WorkerEffect.Resume() -> {
        isServing = true;
        hasRun = true;
      }
      case WorkerEffect.Suspend() -> isServing = false;
      case WorkerEffect.Encode() -> inputs.add(new WorkerInput.Encoded(entries.encode()));
      case WorkerEffect.Release(long count) -> output.release(count);
      case WorkerEffect.Merge(List<Branch> branches) -> merge(branches);
      case WorkerEffect.Send(var to, var message) -> host.tell(to, message);
      case WorkerEffect.EncodeBacklog() -> inputs.add(new WorkerInput.BacklogEncoded(held()));
      case WorkerEffect.AddBacklog(var messages) ->
          messages.forEach(message -> backlog.add(host.request(message.body())));
      case WorkerEffect.FindOwner(Epoch after) -> host.findOwner(this, after);
      case WorkerEffect.Forward(Pid to, int skipped, long uncertain) ->
          forward(to, skipped, uncertain);
      case WorkerEffect.Event event -> host.learn(this, event);
      case WorkerEffect.Exit(ExitReason reason) -> end(reason);
    }
  }

  private void load(Optional<ByteString> state) {
    isStarting = true;
    host.scheduler()
        .after(
            host.startTime(),
            () -> {
              entries = state.map(SimState::decode).orElseGet(() -> new SimState(args(desired())));
              isStarting = false;
              inputs.addFirst(new WorkerInput.Loaded(Optional.of(entries.encode())));
              proceed();
            });
  }

  private Stream<SimRequest> dropOutput(long kept) {
    return output.drop(kept).stream().map(message -> (SimRequest) message.body());
  }

  private void merge(List<Branch> branches) {
    List<Epoch> epochs = branches.stream().map(Branch::epoch).toList();
    if (host.canMerge()) {
      branches.forEach(branch -> entries.merge(SimState.decode(branch.state())));
      inputs.add(new WorkerInput.Merged(epochs, List.of()));
    } else {
      inputs.add(new WorkerInput.Merged(List.of(), epochs));
    }
  }

  private List<HeldMessage> held() {
    while (!backlog.isEmpty()) {
      mailbox.addFirst(backlog.removeLast());
    }
    return mailbox.stream().map(request -> new HeldMessage(request.encoded(), 0)).toList();
  }

  private void forward(Pid to, int skipped, long uncertain) {
    for (Signal.Message message : output.forget(uncertain)) {
      host.answer((SimRequest) message.body(), new SimRequest.Answer.NoProcess());
    }
    dropOutput(uncertain).forEach(request -> host.send(to, request));

    backlog.forEach(request -> host.send(to, request));
    mailbox.stream().skip(skipped).forEach(request -> host.send(to, request));
    backlog.clear();
    mailbox.clear();
  }

  private void end(ExitReason reason) {
    hasExited = true;
    dropOutput(0).forEach(request -> host.answer(request, new SimRequest.Answer.NoProcess()));
    backlog.forEach(request -> host.answer(request, new SimRequest.Answer.NoProcess()));
    mailbox.forEach(request -> host.answer(request, new SimRequest.Answer.NoProcess()));
    host.ended(this, reason);
  }
}
