package io.roster.net.transport;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import java.net.InetSocketAddress;

/**
 * Opens a client's connections to nodes. Thread-safe and non-blocking.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public interface ClientDialer extends AutoCloseable {

  /** Makes one attempt, which ends with either {@code onOpen} or {@code onFailed}. */
  void dial(InetSocketAddress address, Listener listener);

  @Override
  void close();

  /** Callbacks for one connection. They run in order on one thread and must not block. */
  interface Listener {

    void onOpen(NodeConnection connection);

    void onFrame(ByteString payload);

    void onClosed(String reason);

    /** If {@code refused}, every retry fails until the configuration changes. */
    void onFailed(boolean refused, String reason);
  }

  /** A client's connection. Thread-safe and non-blocking; frames stay in order. */
  interface NodeConnection {

    NodeId node();

    Sent send(ByteString payload);

    void close();
  }
}
