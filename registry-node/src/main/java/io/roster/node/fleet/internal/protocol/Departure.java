package io.roster.node.fleet.internal.protocol;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.node.fleet.internal.protocol.MoveMessage.HeldMessage;
import io.roster.node.fleet.internal.record.Epoch;
import io.roster.node.fleet.internal.record.WorkerRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The source's side of a process's latest move: its target, and the unhandled messages. These go in
 * frames, one at a time.
 */
final class Departure {

  private static final int FRAME_BYTES = 64 * 1024;

  private final WorkerSetup setup;
  private final List<List<HeldMessage>> frames = new ArrayList<>();
  private int index;
  private @Nullable NodeId target;
  private boolean hasOffered;
  private @Nullable Pid successor;

  Departure(WorkerSetup setup) {
    this.setup = setup;
  }

  void begin(NodeId to) {
    target = to;
    hasOffered = false;
    successor = null;
    frames.clear();
    index = 0;
  }

  NodeId target() {
    return requireNonNull(target, "no move has begun");
  }

  boolean isTo(NodeId node) {
    return node.equals(target);
  }

  boolean hasOffered() {
    return hasOffered;
  }

  WorkerEffect offer(WorkerRecord own) {
    hasOffered = true;
    return new WorkerEffect.Send(
        target(),
        new MoveMessage.Offer(
            setup.name(), own.epoch(), setup.generation(), own.version(), setup.self()));
  }

  void taken(Pid by) {
    successor = by;
  }

  Pid successor() {
    return requireNonNull(successor, "the target has not confirmed");
  }

  /** A target that has failed may never reply to the messages that it got, so their calls fail. */
  ExitReason exitReason(Pid owner) {
    return sent() > 0 && !owner.equals(successor)
        ? new ExitReason.NoConnection(target().name())
        : new ExitReason.Moved(owner);
  }

  void fill(List<HeldMessage> backlog) {
    frames.clear();
    var frame = new ArrayList<HeldMessage>();
    long bytes = 0;
    for (HeldMessage message : backlog) {
      if (bytes > 0 && bytes + message.body().size() > FRAME_BYTES) {
        frames.add(List.copyOf(frame));
        frame.clear();
        bytes = 0;
      }
      frame.add(message);
      bytes += message.body().size();
    }
    frames.add(List.copyOf(frame));
  }

  /** Sends the current frame, or asks for the messages first. */
  WorkerEffect backlog(Epoch epoch) {
    if (frames.isEmpty()) {
      return new WorkerEffect.EncodeBacklog();
    }
    boolean isLast = index == frames.size() - 1;
    return new WorkerEffect.Send(
        target(), new MoveMessage.Backlog(setup.name(), epoch, index, frames.get(index), isLast));
  }

  /** Advances and returns true if {@code next} acknowledges the current frame. */
  boolean received(int next) {
    if (next != index + 1) {
      return false;
    }
    index = next;
    return true;
  }

  boolean isDone() {
    return index == frames.size();
  }

  /** The number of messages sent, including unacknowledged ones. */
  int sent() {
    return frames.stream().limit(index + 1L).mapToInt(List::size).sum();
  }
}
