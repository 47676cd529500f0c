package io.roster.node.log.internal.message;

import com.google.protobuf.ByteString;
import io.roster.node.log.internal.message.LogMessage.Fetch;
import io.roster.node.log.internal.message.LogMessage.Piece;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A log up to one entry.
 *
 * @param image see {@link LogImage}
 */
public record LogSnapshot(Lineage lineage, long index, int term, Seats seats, ByteString image)
    implements LogRecord {
  public static final LogSnapshot NONE =
      new LogSnapshot(Lineage.NONE, 0, 0, Seats.NONE, ByteString.EMPTY);

  private static final int PIECE_BYTES = 256 * 1024;

  public LogSnapshot withImage(ByteString bytes) {
    return new LogSnapshot(lineage, index, term, seats, bytes);
  }

  /** The image in at least one piece. The pieces share its memory. */
  public List<LogSnapshot> pieces() {
    return IntStream.rangeClosed(0, image.size() / PIECE_BYTES)
        .mapToObj(it -> pieceAt(it * PIECE_BYTES))
        .toList();
  }

  public Piece replyTo(Fetch fetch, int sendersTerm) {
    return new Piece(fetch, image.size(), pieceAt(fetch.offset()), sendersTerm);
  }

  private LogSnapshot pieceAt(int offset) {
    int from = Math.clamp(offset, 0, image.size());
    return withImage(image.substring(from, from + Math.min(PIECE_BYTES, image.size() - from)));
  }
}
