package io.roster.net.transport;

import com.google.protobuf.ByteString;

/**
 * Accepts client connections on a node. Thread-safe.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public interface ClientPort {

  /** Registers the only listener. Until then, clients are refused. */
  void onClients(ClientListener listener);

  /** Callbacks for authenticated clients. They run in order for each session and must not block. */
  interface ClientListener {

    /** While this is false, new clients are refused and try another node. */
    default boolean isAccepting() {
      return true;
    }

    void onOpen(ClientSession session);

    void onFrame(ClientSession session, ByteString payload);

    void onClose(ClientSession session);
  }

  /**
   * The node's end of a connection. Thread-safe and non-blocking. Frames with equal keys stay in
   * order, and the default key is zero.
   */
  interface ClientSession {

    /** Sends a small frame. It is refused only in a flood that would exhaust the node's memory. */
    Sent send(ByteString payload);

    default Sent send(ByteString payload, long key) {
      return send(payload);
    }

    /** Sends a frame if the node's budget has room for it. */
    default Sent sendReply(ByteString payload, long key) {
      return send(payload);
    }

    /** Sends a frame if the budget has room, and a part of the send buffer stays free. */
    default Sent sendLeavingRoom(ByteString payload) {
      return send(payload);
    }

    /** The client's IP address, or an empty text without a network. */
    default String address() {
      return "";
    }

    /** Whether nothing has arrived for several of the client's heartbeats. */
    default boolean isSilent() {
      return false;
    }

    void close(String reason);
  }
}
