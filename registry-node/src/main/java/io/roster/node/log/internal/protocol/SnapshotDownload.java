package io.roster.node.log.internal.protocol;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Fetch;
import io.roster.node.log.internal.message.LogMessage.Piece;
import io.roster.node.log.internal.message.LogSnapshot;
import java.util.Optional;

/** Fetches a voter's snapshot piece by piece. It starts again if that snapshot is replaced. */
public final class SnapshotDownload {
  private final NodeName source;
  private final long purpose;
  private final LogMessage.Sender sender;
  private LogSnapshot received = LogSnapshot.NONE;
  private long incarnation;

  public SnapshotDownload(NodeName source, long purpose, LogMessage.Sender sender) {
    this.source = source;
    this.purpose = purpose;
    this.sender = sender;
    ask();
  }

  public NodeName source() {
    return source;
  }

  /** Asks for the next piece. Call it regularly, because a message may be lost. */
  public void ask() {
    sender.send(source, next());
  }

  /** Returns the snapshot once it is complete. */
  public Optional<LogSnapshot> add(NodeId from, Piece piece) {
    if (!from.name().equals(source) || !piece.fetch().equals(next())) {
      return Optional.empty();
    }
    LogSnapshot part = piece.part();
    boolean continues =
        from.incarnation() == incarnation
            && part.lineage().equals(received.lineage())
            && part.index() == received.index();
    if (continues || received.image().size() == 0) {
      incarnation = from.incarnation();
      received = part.after(received);
      if (received.image().size() >= piece.total()) {
        return Optional.of(received);
      }
    } else {
      received = LogSnapshot.NONE;
    }
    ask();
    return Optional.empty();
  }

  private Fetch next() {
    return new Fetch(purpose, received.image().size());
  }
}
