package io.roster.net.transport;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends frames to other nodes. Thread-safe and non-blocking.
 *
 * <p>Frames with equal {@link Lane}s arrive in order until the link breaks. They are never resent.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public interface Transport {

  NodeId self();

  /** The peers with an established link. */
  Set<NodeId> peers();

  /** Whether {@link #peers} contains this incarnation. */
  default boolean isLinked(NodeId peer) {
    return peers().contains(peer);
  }

  /** Sends a frame to the linked incarnation of {@code peer}, which cannot be this node. */
  Sent send(NodeName peer, Lane lane, Frame frame);

  /**
   * Like {@link #send}, but the frame waits beyond the buffer's limit while the budget has room.
   */
  default Sent sendReply(NodeName peer, Lane lane, Frame frame) {
    return send(peer, lane, frame);
  }

  /**
   * Sends a frame that must not be dropped while the link is up. It needs no room in the buffer or
   * the budget. Only a flood of such frames that would exhaust the node's memory closes the link.
   * Never returns {@link Sent.Overloaded}.
   */
  default Sent sendOrBreak(NodeName peer, Lane lane, Frame frame) {
    return send(peer, lane, frame);
  }

  /**
   * Like {@link #send} on the control lane, but a small frame may wait for the lane's next one, or
   * for {@link #flush}.
   */
  default Sent sendWithNext(NodeName peer, Frame frame) {
    return send(peer, Lane.control(), frame);
  }

  /**
   * Like {@link #send} on the control lane, for a sender that forms its own batches. The frame does
   * not wait for others, even if it follows the last one closely.
   */
  default Sent sendAtOnce(NodeName peer, Frame frame) {
    return send(peer, Lane.control(), frame);
  }

  /** Ends the wait of all frames of {@link #sendWithNext}. */
  default void flush() {}

  /** The used share of a lane's buffer; zero without a link. */
  default double fill(NodeName peer, Lane lane) {
    return 0;
  }

  /** Registers the only listener for a feature. */
  void onFrames(Feature feature, FrameListener listener);

  /**
   * Sends to so many local {@code receivers} as the last step of a {@link FrameListener}. For many
   * of them, the I/O thread leaves that to another thread, and serves its other connections. The
   * later frames of the lane and the end of the link wait, so the order stays.
   */
  default void fanOut(int receivers, Runnable send) {
    send.run();
  }

  /**
   * The protocol version negotiated with {@code peer}, until its link is down. By default, it runs
   * the same code.
   */
  default int protocol(NodeName peer) {
    return Integer.MAX_VALUE;
  }

  /** Adds a listener for future link events. */
  void onLinks(LinkListener listener);

  @FunctionalInterface
  interface FrameListener {

    /** Called in order for each peer and lane. Must not block. */
    void onFrame(NodeId from, Frame frame);
  }

  /**
   * Up and down alternate for each node name. Listeners must not block: their thread also sends the
   * heartbeats.
   */
  interface LinkListener {

    /** Called before the link's first frame. */
    void onUp(NodeId peer);

    /** Called after the link's last frame, on any thread. {@link #onDown} waits for the result. */
    default CompletableFuture<?> beforeDown(NodeId peer) {
      return CompletableFuture.completedFuture(true);
    }

    /** Called after the link's last frame. */
    void onDown(NodeId peer);

    static LinkListener of(Consumer<NodeId> up, Consumer<NodeId> down) {
      return new LinkListener() {
        @Override
        public void onUp(NodeId peer) {
          up.accept(peer);
        }

        @Override
        public void onDown(NodeId peer) {
          down.accept(peer);
        }
      };
    }
  }
}
