package io.roster.net.membership.internal.udp;

import io.roster.net.membership.internal.crypto.Ciphers;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** An attacker without a key that holds streams open. */
final class SlowAttacker implements AutoCloseable {

  /*
   * The length prefix of a permitted frame that never completes.
   */
  private static final byte[] HEAD = {0, 0, 0x0f, 0};

  private final InetSocketAddress target;
  private final List<Socket> sockets = new ArrayList<>();
  private final ScheduledExecutorService trickle = Executors.newSingleThreadScheduledExecutor();

  SlowAttacker(InetSocketAddress target) {
    this.target = target;
  }

  void open(int count, InetAddress local) throws IOException {
    for (int i = 0; i < count; i++) {
      var socket = new Socket(target.getAddress(), target.getPort(), local, 0);
      sockets.add(socket);
      socket.setSoTimeout((int) GossipNodes.TIMEOUT.toMillis());
      // The challenge shows that the node has accepted the stream.
      new DataInputStream(socket.getInputStream()).skipNBytes(4 + Ciphers.CHALLENGE);
      socket.getOutputStream().write(HEAD);
    }
  }

  void trickle(Duration interval) {
    var all = List.copyOf(sockets);
    var _ =
        trickle.scheduleAtFixedRate(
            () -> all.forEach(SlowAttacker::sendByte),
            0,
            interval.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  void awaitEnd(int count) {
    for (Socket socket : sockets.subList(0, count)) {
      HostileInputIT.assertEnd(socket);
    }
  }

  @Override
  public void close() throws IOException {
    trickle.shutdownNow();
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private static void sendByte(Socket socket) {
    try {
      socket.getOutputStream().write(0);
    } catch (IOException e) {
      // The node has closed this stream.
    }
  }
}
