package io.roster.testkit.quorum;

import java.util.ArrayDeque;
import java.util.function.IntSupplier;

/**
 * One direction of a TCP connection. A lost packet holds up all that follows it, and is sent again
 * after a time that doubles. Frames that have queued up share packets.
 */
final class LanPipe {
  private static final int PACKET_BYTES = 1_448;
  private static final int FAST_RESEND_MILLIS = 10;
  private static final long RESEND_MILLIS = 200;

  private record Frame(long end, Runnable arrive) {}

  private final LanHost from;
  private final LanHost to;
  private final ArrayDeque<Frame> unsent = new ArrayDeque<>(2);
  private long written;
  private long sent;
  private long arrivalNanos;
  private boolean isClosed;

  LanPipe(LanHost from, LanHost to) {
    this.from = from;
    this.to = to;
  }

  /** {@code read} runs in the receiving process. */
  void send(IntSupplier bytes, Runnable read) {
    sendToKernel(from.measure(to, bytes), () -> to.thread.deliver(read));
  }

  /** {@code arrive} also runs if the receiving process is paused or gone. */
  void sendToKernel(int bytes, Runnable arrive) {
    written += bytes;
    unsent.add(new Frame(written, arrive));
    if (unsent.size() == 1) {
      transmit(0);
    }
  }

  void close() {
    isClosed = true;
  }

  private void transmit(int earlierLosses) {
    for (int losses = earlierLosses; !isClosed && !unsent.isEmpty(); losses = 0) {
      int bytes = (int) Math.min(PACKET_BYTES, written - sent);
      long nanos = to == from || to.reaches(from) ? from.transmit(to, bytes) : LanHost.LOST;
      if (nanos == LanHost.LOST) {
        resend(losses);
        return;
      }
      sent += bytes;
      arrivalNanos = Math.max(arrivalNanos, nanos);
      while (!unsent.isEmpty() && unsent.getFirst().end <= sent) {
        from.lan.simulation.at(arrivalNanos, unsent.removeFirst().arrive);
      }
    }
  }

  /** Later packets often reveal a first loss at once. */
  private void resend(int losses) {
    if (losses == 0 && from.lan.random.nextInt(3) == 0) {
      from.lan.after(FAST_RESEND_MILLIS, () -> transmit(0));
    } else {
      from.lan.after(RESEND_MILLIS << Math.min(losses, 9), () -> transmit(losses + 1));
    }
  }
}
