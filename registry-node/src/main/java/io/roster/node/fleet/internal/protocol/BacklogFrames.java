package io.roster.node.fleet.internal.protocol;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.protocol.MoveMessage.HeldMessage;
import io.roster.node.fleet.internal.record.Epoch;
import java.util.ArrayList;
import java.util.List;

/** Splits the unhandled messages of a moved worker into frames, which are sent one at a time. */
final class BacklogFrames {

  private static final int FRAME_BYTES = 64 * 1024;

  private final List<List<HeldMessage>> frames = new ArrayList<>();
  private int index;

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

  boolean isFilled() {
    return !frames.isEmpty();
  }

  MoveMessage.Backlog current(ProcessName name, Epoch epoch) {
    return new MoveMessage.Backlog(
        name, epoch, index, frames.get(index), index == frames.size() - 1);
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
