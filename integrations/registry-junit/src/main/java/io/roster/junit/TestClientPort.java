package io.roster.junit;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.net.transport.ClientDialer;
import io.roster.net.transport.ClientPort;
import io.roster.net.transport.Sent;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** One node's connections from clients. Each frame is a task of the loop, so settling covers it. */
final class TestClientPort implements ClientPort {

  /** A client renews each lease more often than this. */
  private static final long RENEWAL_GAP_NANOS = 2_000_000_000L;

  private final NodeId node;
  private final ClusterLoop.Inbox inbox;
  private final Executor loop;

  /** Changed on the loop. */
  private final Set<Connection> open = new LinkedHashSet<>();

  private volatile @Nullable ClientListener acceptor;
  private volatile long busyUntilNanos;

  TestClientPort(NodeId node, ClusterLoop.Inbox inbox, Executor loop) {
    this.node = node;
    this.inbox = inbox;
    this.loop = loop;
  }

  @Override
  public void onClients(ClientListener listener) {
    acceptor = listener;
  }

  private ClientListener acceptor() {
    return requireNonNull(acceptor, "invariant: the node has started");
  }

  boolean isAccepting() {
    return acceptor().isAccepting();
  }

  /** Whether a lease may be in use, which a jump of the clock must not expire. */
  boolean mayBeRenewing() {
    return busyUntilNanos > inbox.nowNanos();
  }

  /** Call it on the loop. */
  void accept(ClientDialer.Listener client) {
    var connection = new Connection(client);
    open.add(connection);
    inbox.execute(() -> acceptor().onOpen(connection.session));
    client.onOpen(connection);
  }

  /** Call it on the loop. */
  void disconnectAll(String reason) {
    List.copyOf(open).forEach(connection -> connection.end(reason));
  }

  private final class Connection implements ClientDialer.NodeConnection {

    private final ClientDialer.Listener client;
    private volatile boolean hasEnded;

    private final ClientSession session =
        new ClientSession() {
          @Override
          public Sent send(ByteString payload) {
            return transmit(() -> client.onFrame(payload));
          }

          @Override
          public void close(String reason) {
            loop.execute(() -> end(reason));
          }
        };

    Connection(ClientDialer.Listener client) {
      this.client = client;
    }

    @Override
    public NodeId node() {
      return node;
    }

    @Override
    public Sent send(ByteString payload) {
      busyUntilNanos = inbox.nowNanos() + RENEWAL_GAP_NANOS;
      return transmit(() -> acceptor().onFrame(session, payload));
    }

    private Sent transmit(Runnable arrival) {
      if (hasEnded) {
        return new Sent.NotConnected();
      }
      inbox.execute(
          () -> {
            if (!hasEnded) {
              arrival.run();
            }
          });
      return new Sent.Queued();
    }

    @Override
    public void close() {
      session.close("closed by the client");
    }

    private void end(String reason) {
      if (open.remove(this)) {
        hasEnded = true;
        inbox.execute(() -> acceptor().onClose(session));
        client.onClosed(reason);
      }
    }
  }
}
