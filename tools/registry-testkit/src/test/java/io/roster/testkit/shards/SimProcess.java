package io.roster.testkit.shards;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.net.internal.codec.Snapshot;
import io.roster.node.fleet.internal.shard.Cue;
import io.roster.node.fleet.internal.shard.Parcel;
import io.roster.node.fleet.internal.shard.Shard;
import io.roster.node.fleet.internal.shard.Slot;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Row;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The process of a worker that appends entries to its state. It follows the cues of its slot. */
final class SimProcess implements Slot.Body {

  private record State(String entries) implements Snapshot {
    @Override
    public ByteString bytes() {
      return ByteString.copyFromUtf8(entries);
    }

    @Override
    public int size() {
      return bytes().size();
    }
  }

  /** A handled message whose reply is held. */
  private record Output(long number, SimParcel parcel, String reply) {}

  final Slot slot;
  private final ShardsSim world;
  private final SimShardNode node;
  private final Pid pid;
  private final Deque<SimParcel> mailbox = new ArrayDeque<>();
  private final Deque<Output> output = new ArrayDeque<>();
  private State state = new State("");
  private long handled;
  private @Nullable ExitReason stopRequest;
  private boolean isScheduled;
  private boolean isAlive = true;
  private boolean isUnreachable;
  boolean hasLoaded;

  SimProcess(SimShardNode node, Slot slot, Pid pid) {
    this.node = node;
    this.slot = slot;
    this.pid = pid;
    world = node.world;
  }

  void deliver(SimParcel parcel) {
    mailbox.add(parcel);
    nudge();
  }

  @Override
  public void nudge() {
    if (!isScheduled) {
      then(1, () -> {});
    }
  }

  private void then(int millisMax, Runnable action) {
    isScheduled = true;
    world.later(
        millisMax,
        () ->
            node.run(
                () -> {
                  if (isAlive) {
                    action.run();
                    isScheduled = false;
                    step();
                  }
                }));
  }

  private void step() {
    if (stopRequest != null && mailbox.isEmpty()) {
      slot.stop(stopRequest, false);
      stopRequest = null;
    }
    switch (slot.next(!mailbox.isEmpty())) {
      case Cue.Wait() when Slot.STOPPED.equals(stopRequest) -> {
        stopRequest = null;
        slot.stop(Slot.STOPPED, false);
      }
      case Cue.Wait() when isUnreachable -> {
        mailbox.forEach(parcel -> parcel.fail(Shard.unreachable(slot.name())));
        mailbox.clear();
      }
      case Cue.Wait() -> {}
      case Cue.Start(Row row) -> then(2, () -> start(row));
      case Cue.Serve() -> then(world.random.nextInt(40) == 0 ? 400 : 2, this::serve);
      case Cue.Merge(List<Kept> states) -> then(1, () -> merge(states));
      case Cue.Move(Pid to) -> {
        for (SimParcel parcel : mailbox) {
          var _ = node.send(to.node(), slot.lease().shard(), next -> forward(parcel, next, to));
        }
        exit(new ExitReason.Moved(to), List.of());
      }
      case Cue.Exit end -> exit(end.reason(), unhandled(end));
    }
  }

  private static void forward(SimParcel parcel, SimShardNode node, Pid to) {
    parcel.at = node;
    parcel.router = node;
    node.deliver(to, parcel);
  }

  private void start(Row row) {
    hasLoaded = true;
    isUnreachable = row.isLost();
    if (isUnreachable) {
      world.simulation.after(Duration.ofSeconds(1), () -> node.run(slot::load));
      slot.unreachable();
      return;
    }
    state = new State(row.state().map(ByteString::toStringUtf8).orElse(""));
    slot.started(0, state);
  }

  private void serve() {
    SimParcel parcel = mailbox.remove();
    if (parcel.entry != SimParcel.READ) {
      state = new State(state.entries + parcel.entry);
    }
    output.add(new Output(++handled, parcel, state.entries));
    if (!world.plan.holdsAnswers()) {
      release(handled);
      world.later(600, () -> node.run(slot::flush));
    }
    slot.handled(handled, state);
  }

  private void merge(List<Kept> states) {
    for (Kept other : states) {
      for (char entry : other.state().toStringUtf8().toCharArray()) {
        state = state.entries.indexOf(entry) < 0 ? new State(state.entries + entry) : state;
      }
    }
    slot.merged(states.stream().map(Kept::id).toList(), state);
  }

  private List<Parcel> unhandled(Cue.Exit end) {
    boolean keepsCasts = end.isReplaced() || end.reason().equals(Slot.PASSIVATED);
    return Stream.concat(
            output.stream()
                .filter(
                    it -> it.number > end.uncertain() && !(it.parcel.isCall && slot.takesParcels()))
                .map(Output::parcel),
            mailbox.stream())
        .filter(parcel -> parcel.isCall || keepsCasts)
        .map(Parcel.class::cast)
        .toList();
  }

  void passivate() {
    if (isAlive && !isScheduled && !slot.lease().shard().isDeclared()) {
      var _ = slot.passivate(mailbox::isEmpty, false);
    }
  }

  void exit(ExitReason reason, List<Parcel> unhandled) {
    world.simulation.note(() -> "%s: %s %s exits: %s".formatted(node, slot.name(), pid, reason));
    isAlive = false;
    node.processes.remove(pid);
    slot.exited(reason, false, unhandled);
  }

  @Override
  public void release(long count) {
    while (!output.isEmpty() && output.element().number <= count) {
      Output next = output.remove();
      next.parcel.reply(next.reply);
    }
  }

  @Override
  public Pid pid() {
    return pid;
  }

  @Override
  public void requestStop(ExitReason reason) {
    stopRequest = reason;
    nudge();
  }

  @Override
  public boolean isAlive() {
    return isAlive;
  }

  @Override
  public void onCreated() {}

  @Override
  public void onRejected(Change.Result result) {
    if (!world.lost(slot.name())) {
      throw new AssertionError("expected no " + result + " without a loss, for " + slot.name());
    }
  }

  @Override
  public void onRemoved(boolean isDeleted) {}

  @Override
  public Kept unsaved(ByteString bytes, long baseHash) {
    return new Kept(
        slot.lease().type(), slot.name(), pid.toString(), pid.nodeName(), 0, baseHash, bytes);
  }
}
