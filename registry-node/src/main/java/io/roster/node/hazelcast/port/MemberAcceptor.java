package io.roster.node.hazelcast.port;

import com.hazelcast.internal.server.tcp.TcpServer;
import io.roster.net.transport.PendingHandshakes;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 * Replaces Hazelcast's own acceptor, which a stranger could exploit: every connection that is
 * refused stays in its memory and logs a stack trace, handshakes wait for the few threads that also
 * connect to other members, and when accepting fails once, for lack of file descriptors say, the
 * member shuts down.
 */
/**
 * Accepts connections from other members and hands those to Hazelcast that have authenticated.
 * Every handshake has a virtual thread of its own. Thread-safe.
 */
final class MemberAcceptor {

  private static final Logger LOG = LoggerFactory.getLogger(MemberAcceptor.class);
  private static final int NEWCOMERS_MAX = 256;

  /** Several nodes may share an address and connect at once. */
  private static final int NEWCOMERS_PER_ADDRESS_MAX = 128;

  private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();
  private static final int RETRIES = 100;

  private final ServerSocketChannel port;
  private final TcpServer server;
  private final MemberPort members;

  /** Guarded by this. */
  private final PendingHandshakes<SocketChannel> newcomers =
      new PendingHandshakes<>(NEWCOMERS_PER_ADDRESS_MAX);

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
        // Too many open files, most likely: those of strangers are the ones to give up.
        members.refused("new peers", Refusal.of("cannot accept: " + e.getMessage()));
        closeEldest();
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  private synchronized void admit(SocketChannel peer) {
    var from = peer.socket().getInetAddress();
    newcomers.admit(peer, from, NEWCOMERS_MAX).ifPresent(MemberAcceptor::close);
    Thread.ofVirtual().start(() -> serve(peer, from.getHostAddress()));
  }

  private synchronized void closeEldest() {
    newcomers
        .oldest()
        .ifPresent(
            peer -> {
              newcomers.remove(peer);
              close(peer);
            });
  }

  private void serve(SocketChannel peer, String from) {
    boolean taken = false;
    try {
      members.accept(peer.socket());
      leave(peer);
      taken = handOver(peer);
    } catch (Refusal e) {
      members.refused(from, e);
    } catch (IOException e) {
      // Port checks do this, and connections that made room for others.
      LOG.debug("name store: lost a connection from {} in its handshake", from, e);
    } finally {
      if (!taken) {
        leave(peer);
        close(peer);
      }
    }
  }

  private synchronized void leave(SocketChannel newcomer) {
    newcomers.remove(newcomer);
  }

  /* While Hazelcast merges, it takes no connections for a moment. */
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
