package io.roster.testkit.network;

import com.google.common.net.HostAndPort;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** Forwards a port on loopback to a TCP server, and can pause the traffic. */
public final class LoopbackRelay implements Closeable {
  private final ServerSocketChannel listener = ServerSocketChannel.open();
  private final Semaphore gate = new Semaphore(1);

  public LoopbackRelay(InetSocketAddress server) throws IOException {
    listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    PortRelay.startForwarding(listener, () -> Optional.of(server), this::pass);
  }

  public HostAndPort address() {
    return HostAndPort.fromParts(
        InetAddress.getLoopbackAddress().getHostAddress(), listener.socket().getLocalPort());
  }

  /** Closing the result resumes the traffic. */
  public Closeable pause() {
    gate.acquireUninterruptibly();
    return gate::release;
  }

  private void pass() {
    gate.acquireUninterruptibly();
    gate.release();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
