package io.roster.sql.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.testkit.postgres.LocalPostgres;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** An address on loopback that leads to a server without TLS, and sees the clients' requests. */
final class PostgresProxy implements AutoCloseable {

  static final int SYNC_BYTES = 5;
  static final int EXECUTE_BYTES = 10;

  final AtomicInteger roundTrips = new AtomicInteger();
  final AtomicInteger bytes = new AtomicInteger();
  private final AtomicInteger bytesToLose = new AtomicInteger();
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private LocalPostgres target;

  PostgresProxy(LocalPostgres target) throws IOException {
    this.target = target;
    untilClosed(
        () -> {
          while (!listener.isClosed()) {
            connect(listener.accept());
          }
        });
  }

  synchronized String url() {
    return target.url().replace(":" + target.port(), ":" + listener.getLocalPort())
        + "&sslmode=disable&gssEncMode=disable";
  }

  /** Open connections keep their server. */
  synchronized void leadTo(LocalPostgres server) {
    target = server;
  }

  /** The next request for a cart loses its last bytes, and its connection stays open. */
  void vanishBeforeLast(int bytes) {
    bytesToLose.set(bytes);
  }

  private synchronized void connect(Socket client) throws IOException {
    var server = new Socket(listener.getInetAddress(), target.port());
    sockets.addAll(List.of(client, server));
    untilClosed(
        () -> {
          try (client) {
            var buffer = new byte[8_192];
            for (int count; (count = server.getInputStream().read(buffer)) > 0; ) {
              bytes.addAndGet(count);
              client.getOutputStream().write(buffer, 0, count);
            }
          }
        });
    untilClosed(() -> forward(new DataInputStream(client.getInputStream()), server));
  }

  private void forward(DataInputStream client, Socket server) throws IOException {
    var request = new ByteArrayOutputStream();
    // The first message has no type.
    for (int type = 0, lost = 0; type >= 0 && lost == 0; type = client.read()) {
      if (type != 0) {
        request.write(type);
      }
      int length = client.readInt();
      new DataOutputStream(request).writeInt(length);
      request.write(client.readNBytes(length - Integer.BYTES));
      if ("PBDEC".indexOf(type) < 0) {
        if (type == 'S' && request.toString(UTF_8).contains(StoreContract.SHARD.name())) {
          lost = bytesToLose.getAndSet(0);
        }
        roundTrips.incrementAndGet();
        bytes.addAndGet(request.size());
        server.getOutputStream().write(request.toByteArray(), 0, request.size() - lost);
        request.reset();
      }
    }
  }

  private interface Transfer {
    void run() throws IOException;
  }

  private static void untilClosed(Transfer transfer) {
    Thread.startVirtualThread(
        () -> {
          try {
            transfer.run();
          } catch (IOException _) {
            // A socket was closed.
          }
        });
  }

  synchronized void disconnect() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    disconnect();
  }
}
