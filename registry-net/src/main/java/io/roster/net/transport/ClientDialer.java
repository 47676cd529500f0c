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

  /** A client's connection. Thread-safe and non-blocking. */
  interface NodeConnection {

    NodeId node();

    /** Sends a frame with the key zero. */
    Sent send(ByteString payload);

    /** Frames with equal keys stay in order. */
    default Sent send(ByteString payload, long key) {
      return send(payload);
    }

    /** Sends a small frame that may exceed the limit of the send buffer. */
    default Sent sendVital(ByteString payload) {
      return send(payload);
    }

    void close();
  }
}
