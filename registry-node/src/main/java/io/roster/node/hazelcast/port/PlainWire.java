package io.roster.node.hazelcast.port;

import java.io.EOFException;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Blocking socket I/O with one deadline for the whole handshake. */
final class PlainWire implements Wire {

  private static final long FINISH_NANOS = Duration.ofMillis(500).toNanos();

  private final Socket socket;
  private final PushbackInputStream in;
  private final Duration timeout;
  private long deadlineNanos;

  PlainWire(Socket socket, Duration timeout) throws IOException {
    this.socket = socket;
    this.timeout = timeout;
    this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    this.in = new PushbackInputStream(socket.getInputStream());
  }

  @Override
  public byte[] read(int count) throws IOException {
    var bytes = new byte[count];
    for (int read = 0; read < count; ) {
      read += read(bytes, read, count - read);
    }
    return bytes;
  }

  /** Reads at least one byte and returns how many. */
  int read(byte[] into, int offset, int length) throws IOException {
    long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    if (left <= 0) {
      throw timedOut();
    }
    socket.setSoTimeout(Math.toIntExact(left));
    try {
      int read = in.read(into, offset, length);
      if (read < 0) {
        throw new EOFException("the peer closed the connection during the handshake");
      }
      return read;
    } catch (SocketTimeoutException e) {
      throw timedOut();
    }
  }

  byte peek() throws IOException {
    var next = read(1);
    in.unread(next);
    return next[0];
  }

  @Override
  public void write(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  /** Drains the input. Closing with unread bytes would discard the last output. */
  void finish() throws IOException {
    socket.shutdownOutput();
    deadlineNanos = System.nanoTime() + FINISH_NANOS;
    var unread = new byte[1024];
    for (int i = 0; i < 64; i++) {
      var _ = read(unread, 0, unread.length);
    }
  }

  private PeerRefusedException timedOut() {
    return PeerRefusedException.of("expected the handshake within " + timeout.toSeconds() + " s");
  }
}
