package io.roster.node.fleet.internal.host;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.net.transport.Sent;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.shard.GuestMessage;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.wire.ShardWire;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.slf4j.Logger;

/**
 * Carries the commands and outcomes of guests in order. A row can be larger than a frame and than a
 * link's buffer, so it travels in pieces that wait for room. Thread-safe.
 */
public final class GuestLane {

  private static final Logger LOG = Loggers.of(GuestLane.class);

  /** While so much waits for a peer, further messages are refused. */
  static final int WAITING_BYTES_MAX = 32 << 20;

  /** A larger message is dropped on arrival. The largest row has less than half of this. */
  static final int MESSAGE_BYTES_MAX = 256 << 20;

  private static final int PIECE_BYTES_MAX = 256 << 10;
  private static final int PIECE_HEADER_BYTES = 32;

  private static final class Backlog {
    final Queue<ByteString> messages = new ArrayDeque<>();
    long bytes;

    /** How much of the first message has been sent. */
    int offset;

    int pieceBytes = PIECE_BYTES_MAX;
  }

  private final BiFunction<NodeId, ShardTraffic, Sent> link;

  /** Guarded by this. */
  private final Map<NodeId, Backlog> backlogs = new HashMap<>();

  private final Map<NodeId, ByteString> received = new ConcurrentHashMap<>();

  public GuestLane(BiFunction<NodeId, ShardTraffic, Sent> link) {
    this.link = link;
  }

  /** Returns whether it is on its way. */
  public synchronized boolean send(NodeId to, GuestMessage message) {
    if (!backlogs.containsKey(to)) {
      Sent sent = link.apply(to, message);
      if (sent instanceof Sent.Queued || sent instanceof Sent.NotConnected) {
        return sent instanceof Sent.Queued;
      }
    }
    Backlog backlog = backlogs.computeIfAbsent(to, _ -> new Backlog());
    if (backlog.bytes >= WAITING_BYTES_MAX) {
      return false;
    }
    ByteString encoded = ShardWire.encode(message);
    backlog.messages.add(encoded);
    backlog.bytes += encoded.size();
    return true;
  }

  public synchronized void tick() {
    backlogs.entrySet().removeIf(it -> flush(it.getKey(), it.getValue()));
  }

  /** Returns false if the rest has to wait. */
  private boolean flush(NodeId to, Backlog backlog) {
    while (!backlog.messages.isEmpty()) {
      ByteString first = backlog.messages.element();
      int end = Math.min(first.size(), backlog.offset + backlog.pieceBytes);
      var piece =
          new ShardTraffic.Piece(
              backlog.offset, end == first.size(), first.substring(backlog.offset, end));
      switch (link.apply(to, piece)) {
        case Sent.Queued _ when piece.isLast() -> {
          backlog.bytes -= backlog.messages.remove().size();
          backlog.offset = 0;
        }
        case Sent.Queued _ -> backlog.offset = end;
        case Sent.TooLarge(_, long bytesMax) ->
            backlog.pieceBytes = (int) bytesMax - PIECE_HEADER_BYTES;
        case Sent.Overloaded _ -> {
          return false;
        }
        case Sent.NotConnected _ -> backlog.messages.clear();
      }
    }
    return true;
  }

  /** Returns the message that this piece completes. One that has lost a piece is dropped. */
  public Optional<GuestMessage> onPiece(NodeId from, ShardTraffic.Piece piece) {
    ByteString earlier = received.remove(from);
    ByteString start = earlier == null || piece.offset() == 0 ? ByteString.EMPTY : earlier;
    if (start.size() != piece.offset()) {
      return Optional.empty();
    }
    ByteString all = start.concat(piece.bytes());
    if (all.size() > MESSAGE_BYTES_MAX) {
      LOG.warn("workers: dropped a message of over {} bytes from {}", MESSAGE_BYTES_MAX, from);
      return Optional.empty();
    }
    if (!piece.isLast()) {
      received.put(from, all);
      return Optional.empty();
    }
    try {
      return ShardWire.decode(all)
          .filter(GuestMessage.class::isInstance)
          .map(GuestMessage.class::cast);
    } catch (WireException e) {
      LOG.warn("workers: dropped invalid pieces from {}: {}", from, e.getMessage());
      return Optional.empty();
    }
  }

  public void onLinkDown(NodeId peer) {
    received.remove(peer);
  }
}
