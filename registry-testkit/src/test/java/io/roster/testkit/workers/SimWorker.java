package io.roster.testkit.workers;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.MoveMessage.HeldMessage;
import io.roster.node.fleet.internal.protocol.Phase;
import io.roster.node.fleet.internal.protocol.WorkerEffect;
import io.roster.node.fleet.internal.protocol.WorkerInput;
import io.roster.node.fleet.internal.protocol.WorkerMachine;
import io.roster.node.fleet.internal.protocol.WorkerSetup;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.WorkerRecord.Branch;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** A process with a server that collects {@link SimState}, around the real machine. */
final class SimWorker {

  private final SimHost host;
  private final DesiredWorker wish;
  private final WorkerSetup setup;
  private final WorkerMachine machine;

  /** What the machine is yet to react to. Comes before messages. */
  private final Deque<WorkerInput> inputs = new ArrayDeque<>();

  private final Deque<SimRequest> backlog = new ArrayDeque<>();
  private final Deque<SimRequest> mailbox = new ArrayDeque<>();

  /** Answers that are not released, oldest first. */
  private final Deque<Output> outputs = new ArrayDeque<>();

  private SimState entries = new SimState(0);
  private Optional<Epoch> epoch = Optional.empty();
  private long handled;
  private boolean isBusy;

  /** Whether the server's {@code init} runs: nothing else happens in the process. */
  private boolean isStarting;

  private boolean isActing;
  private boolean isRefusing;
  private boolean hasRun;
  private boolean isOver;
  private long tickNanos = Long.MAX_VALUE;

  private record Output(long count, SimRequest request, SimRequest.Answer answer) {}

  SimWorker(SimHost host, DesiredWorker wish, WorkerSetup setup) {
    this.host = host;
    this.wish = wish;
    this.setup = setup;
    this.machine = new WorkerMachine(setup);
  }

  SimHost host() {
    return host;
  }

  ProcessName name() {
    return setup.name();
  }

  /** What it was started for. */
  DesiredWorker wish() {
    return wish;
  }

  /** Whether it has begun to handle messages. */
  boolean hasRun() {
    return hasRun;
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

  /** The latest epoch that it has tried to open the record for. */
  Optional<Epoch> epoch() {
    return epoch;
  }

  /** The arguments of a wish. */
  static int args(DesiredWorker wish) {
    return wish.args().asReadOnlyByteBuffer().getInt();
  }

  void input(WorkerInput input) {
    inputs.add(input);
    proceed();
  }

  void deliver(SimRequest request) {
    mailbox.add(request);
    proceed();
  }

  /** Ends at once, without asking the machine. */
  void kill() {
    end(ExitReason.killed());
  }

  private void proceed() {
    if (isBusy) {
      return;
    }
    isBusy = true;
    boolean isDone = false;
    while (!isDone && !isStarting && !isOver) {
      Deque<SimRequest> held = backlog.isEmpty() ? mailbox : backlog;
      if (!inputs.isEmpty()) {
        react(inputs.remove());
      } else if (isActing && !held.isEmpty()) {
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

  private void react(WorkerInput input) {
    Phase before = machine.phase();
    List<WorkerEffect> effects = machine.handle(input, host.nowNanos());
    host.note(() -> pid() + " " + before + " " + input + " -> " + effects);
    effects.forEach(this::carryOut);
  }

  private void wake() {
    long atNanos = Math.max(machine.wakeNanos(), host.nowNanos());
    if (!isOver && atNanos < tickNanos) {
      tickNanos = atNanos;
      host.threads().after(Duration.ofNanos(atNanos - host.nowNanos()), () -> tick(atNanos));
    }
  }

  private void tick(long atNanos) {
    if (atNanos == tickNanos) {
      tickNanos = Long.MAX_VALUE;
      input(new WorkerInput.Tick());
    }
  }

  private void serve(SimRequest request) {
    if (!request.isRead()) {
      int attempt = entries.attempt(request.entry());
      if (attempt == 0) {
        entries.append(request.entry(), request.attempt());
      } else if (attempt == request.attempt()) {
        host.judge().repeated(request);
      }
    }
    handled++;
    var answer = new SimRequest.Answer.Entries(entries.args(), entries.length(), entries.hash());
    outputs.add(new Output(handled, request, answer));
    inputs.add(new WorkerInput.Handled(handled));
  }

  private void carryOut(WorkerEffect effect) {
    switch (effect) {
      case WorkerEffect.Submit(var operation) ->
          host.submit(operation, answer -> input(new WorkerInput.Answered(answer)));
      case WorkerEffect.Refuse() -> isRefusing = true;
      case WorkerEffect.Load(var state) -> {
        isRefusing = false;
        load(state);
      }
      case WorkerEffect.TakeName(Epoch by) -> host.takeName(this, by);
      case WorkerEffect.Act() -> {
        isActing = true;
        hasRun = true;
      }
      case WorkerEffect.Hold() -> isActing = false;
      case WorkerEffect.Encode() -> inputs.add(new WorkerInput.Encoded(entries.encode()));
      case WorkerEffect.Release(long count) -> release(count);
      case WorkerEffect.Merge(List<Branch> branches) -> merge(branches);
      case WorkerEffect.Tell(var to, var message) -> host.tell(to, message);
      case WorkerEffect.GiveBacklog() -> inputs.add(new WorkerInput.Waiting(held()));
      case WorkerEffect.TakeBacklog(var messages) ->
          messages.forEach(message -> backlog.add(host.request(message.body())));
      case WorkerEffect.FindOwner(Epoch after) -> host.findOwner(this, after);
      case WorkerEffect.PassOn(Pid to, int skipped) -> passOn(to, skipped);
      case WorkerEffect.Report(var event) -> {
        if (event instanceof WorkerEffect.Event.Opening(Epoch opening)) {
          epoch = Optional.of(opening);
        }
        host.learn(this, event);
      }
      case WorkerEffect.End(ExitReason reason) -> end(reason);
    }
  }

  private void load(Optional<ByteString> state) {
    isStarting = true;
    host.threads()
        .after(
            host.startTime(),
            () -> {
              entries = state.map(SimState::decode).orElseGet(() -> new SimState(args(wish)));
              isStarting = false;
              inputs.addFirst(new WorkerInput.Loaded(Optional.of(entries.encode())));
              proceed();
            });
  }

  private void release(long count) {
    while (!outputs.isEmpty() && outputs.element().count() <= count) {
      Output output = outputs.remove();
      host.answer(output.request(), output.answer());
    }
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
    var messages = new ArrayList<SimRequest>(backlog);
    messages.addAll(mailbox);
    return messages.stream().map(request -> new HeldMessage(request.encoded(), 0)).toList();
  }

  private void passOn(Pid to, int skipped) {
    outputs.forEach(output -> host.send(to, output.request()));
    outputs.clear();
    var messages = new ArrayList<SimRequest>(backlog);
    messages.addAll(mailbox);
    messages.stream().skip(skipped).forEach(request -> host.send(to, request));
    backlog.clear();
    mailbox.clear();
  }

  private void end(ExitReason reason) {
    isOver = true;
    outputs.forEach(output -> host.answer(output.request(), new SimRequest.Answer.NoProcess()));
    backlog.forEach(request -> host.answer(request, new SimRequest.Answer.NoProcess()));
    mailbox.forEach(request -> host.answer(request, new SimRequest.Answer.NoProcess()));
    host.ended(this, reason);
  }
}
