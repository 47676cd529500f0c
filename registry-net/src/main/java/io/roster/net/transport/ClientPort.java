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

  /** The node's end of a connection. Thread-safe and non-blocking; frames stay in order. */
  interface ClientSession {

    Sent send(ByteString payload);

    /** Like {@link #send}, but leaves a part of the send buffer free for other frames. */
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
