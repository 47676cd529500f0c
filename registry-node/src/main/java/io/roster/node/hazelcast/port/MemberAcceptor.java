package io.roster.node.hazelcast.port;

import com.hazelcast.internal.server.tcp.TcpServer;
import io.roster.core.internal.log.Loggers;
import io.roster.net.transport.PendingHandshakes;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Accepts connections, authenticates each on a virtual thread and passes it to Hazelcast.
 *
 * <p>Hazelcast's own acceptor is open to attack: it leaks refused connections, runs handshakes on a
 * few shared threads, and stops the member when one accept fails.
 *
 * <p>A proxy in front of a port on loopback would leave that port open to other users of the
 * machine. Running Hazelcast over Roster's links would take about 1,000 lines against its internal
 * interfaces.
 */
final class MemberAcceptor {

  private static final Logger LOG = Loggers.of(MemberAcceptor.class);
  private static final int PENDING_MAX = 256;

  /** Several nodes may share an address and connect at once. */
  private static final int PENDING_PER_ADDRESS_MAX = 128;

  private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();
  private static final int RETRIES = 100;

  private final ServerSocketChannel port;
  private final TcpServer server;
  private final MemberPort members;

  /** Guarded by this. */
  private final PendingHandshakes<SocketChannel> pending =
      new PendingHandshakes<>(PENDING_PER_ADDRESS_MAX);

  private MemberAcceptor(ServerSocketChannel port, TcpServer server, MemberPort members) {
    this.port = port;
    this.server = server;
    this.members = members;
  }

  /** Accepts connections until {@code port} is closed. */
  static void start(ServerSocketChannel port, TcpServer server, MemberPort members)
      throws IOException {
    port.configureBlocking(true);
    var acceptor = new MemberAcceptor(port, server, members);
    Thread.ofPlatform().daemon().name("arbiter-accept@" + members.self()).start(acceptor::run);
  }

  private void run() {
    while (port.isOpen()) {
      try {
        admit(port.accept());
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException e) {
        // Probably out of file descriptors: close an unauthenticated connection.
        members.refused("new peers", PeerRefusedException.of("cannot accept: " + e.getMessage()));
        closeOldest();
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  private synchronized void admit(SocketChannel peer) {
    var from = peer.socket().getInetAddress();
    pending.admit(peer, from, PENDING_MAX).ifPresent(MemberAcceptor::close);
    Thread.ofVirtual().start(() -> serve(peer, from.getHostAddress()));
  }

  private synchronized void closeOldest() {
    pending.oldest().ifPresent(this::drop);
  }

  private void serve(SocketChannel peer, String from) {
    boolean taken = false;
    try {
      members.accept(peer.socket());
      removePending(peer);
      taken = handOver(peer);
    } catch (PeerRefusedException e) {
      members.refused(from, e);
    } catch (IOException e) {
      // Normal for port checks and evicted connections.
      LOG.debug("name store: lost a connection from {} in its handshake", from, e);
    } finally {
      if (!taken) {
        drop(peer);
      }
    }
  }

  private void drop(SocketChannel peer) {
    removePending(peer);
    close(peer);
  }

  private synchronized void removePending(SocketChannel peer) {
    pending.remove(peer);
  }

  /** Retries, because Hazelcast briefly rejects connections during a merge. */
  private boolean handOver(SocketChannel peer) throws IOException {
    for (int i = 0; i < RETRIES && port.isOpen() && peer.isOpen(); i++) {
      if (HandOver.to(server, peer)) {
        return true;
      }
      LockSupport.parkNanos(RETRY_NANOS);
    }
    return false;
  }

  private static void close(SocketChannel peer) {
    try {
      peer.close();
    } catch (IOException e) {
      LOG.debug("name store: cannot close a connection", e);
    }
  }
}
