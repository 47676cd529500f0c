package io.roster.net.transport.internal.netty;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A TCP proxy that can refuse new connections and silently drop what existing ones carry. */
final class Cable implements AutoCloseable {

  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> accepted = new CopyOnWriteArrayList<>();
  private final Set<Socket> silent = ConcurrentHashMap.newKeySet();
  private volatile boolean isCut;

  Cable(InetSocketAddress to) throws IOException {
    Thread.ofPlatform().daemon().start(() -> serve(to));
  }

  InetSocketAddress address() {
    return (InetSocketAddress) server.getLocalSocketAddress();
  }

  void cut() {
    isCut = true;
    silent.addAll(accepted);
  }

  void silenceLastConnection() {
    silent.add(accepted.getLast());
  }

  void repair() {
    isCut = false;
  }

  private void serve(InetSocketAddress to) {
    try {
      while (true) {
        var in = server.accept();
        if (isCut) {
          in.close();
          continue;
        }
        accepted.add(in);
        var out = new Socket(to.getAddress(), to.getPort());
        Thread.ofPlatform().daemon().start(() -> copy(in, out, in));
        Thread.ofPlatform().daemon().start(() -> copy(out, in, in));
      }
    } catch (IOException _) {
      // The test is over.
    }
  }

  private void copy(Socket from, Socket to, Socket connection) {
    var bytes = new byte[8192];
    try (from;
        to) {
      for (int read; (read = from.getInputStream().read(bytes)) >= 0; ) {
        if (!silent.contains(connection)) {
          to.getOutputStream().write(bytes, 0, read);
        }
      }
    } catch (IOException _) {
      // One end has closed.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
