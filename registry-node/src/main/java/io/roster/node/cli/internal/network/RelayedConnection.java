package io.roster.node.cli.internal.network;

import io.roster.net.internal.detour.Detour;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A TCP connection between two nodes. During a cut, neither learns anything of the other: data, a
 * close, a reset and a refusal all wait for the heal, as if TCP had sent them again.
 */
final class RelayedConnection {

  /** Busy virtual threads of the parent must not delay the network. */
  static final ThreadFactory THREADS = Thread.ofPlatform().daemon().name("network-", 0).factory();

  /** In each direction, like a socket's send buffer. Then the sender has to wait. */
  static final int HELD_BYTES_MAX = 1 << 20;

  private static final int BUFFER_BYTES = 16 << 10;
  private static final int POLL_MILLIS = 50;

  /** Shorter than the system's, whose timeout has the same exception as a refusal. */
  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

  private final Socket dialler;
  private final Socket target;
  private final BooleanSupplier isCut;

  RelayedConnection(Socket dialler, Socket target, BooleanSupplier isCut) {
    this.dialler = dialler;
    this.target = target;
    this.isCut = isCut;
  }

  /** Returns when both sockets may be closed. */
  void run(InetSocketAddress address) throws IOException, InterruptedException {
    dialler.setTcpNoDelay(true);
    if (isCut.getAsBoolean()) {
      dialler.getOutputStream().write(Detour.CUT);
    }
    if (!hold(dialler, new ByteArrayOutputStream())) {
      return;
    }
    try {
      target.connect(address, CONNECT_TIMEOUT_MILLIS);
      target.setTcpNoDelay(true);
      answer(Detour.CONNECTED);
      var back = THREADS.newThread(() -> copy(target, dialler));
      back.start();
      copy(dialler, target);
      back.join();
    } catch (ConnectException _) {
      answer(Detour.REFUSED);
    } finally {
      awaitHeal();
    }
  }

  private void answer(int answer) throws IOException {
    awaitHeal();
    dialler.getOutputStream().write(answer);
  }

  private void copy(Socket from, Socket to) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      var in = from.getInputStream();
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        var data = new ByteArrayOutputStream(count);
        data.write(buffer, 0, count);
        var _ = hold(from, data);
        awaitHeal();
        try {
          data.writeTo(to.getOutputStream());
        } catch (IOException _) {
          // The other direction still delivers what the receiver sent before it closed.
          return;
        }
      }
      awaitHeal();
      to.shutdownOutput();
    } catch (IOException _) {
      awaitHeal();
      reset(to);
    }
  }

  /**
   * Reads on during a cut, because a sender that aborts takes back what it could not deliver.
   * Returns false at the end of the stream.
   */
  private boolean hold(Socket from, ByteArrayOutputStream held) throws IOException {
    from.setSoTimeout(POLL_MILLIS);
    try {
      var in = from.getInputStream();
      while (isCut.getAsBoolean() && held.size() < HELD_BYTES_MAX) {
        try {
          int next = in.read();
          if (next < 0) {
            return false;
          }
          held.write(next);
          held.write(in.readNBytes(Math.min(in.available(), HELD_BYTES_MAX - held.size())));
        } catch (SocketTimeoutException _) {
          // The cut may be over.
        }
      }
      return true;
    } finally {
      from.setSoTimeout(0);
    }
  }

  private void awaitHeal() {
    while (isCut.getAsBoolean() && !dialler.isClosed()) {
      pause();
    }
  }

  static void pause() {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
  }

  private static void reset(Socket socket) {
    try (socket) {
      socket.setSoLinger(true, 0);
    } catch (IOException _) {
      // It is closed already.
    }
  }

  static void close(Closeable socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // Nothing is left to release.
    }
  }
}
