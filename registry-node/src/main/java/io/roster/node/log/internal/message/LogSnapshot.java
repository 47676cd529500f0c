package io.roster.node.log.internal.message;

import com.google.common.collect.Lists;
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
public record LogSnapshot(Lineage lineage, long index, int term, Seats seats, SpilledBytes image)
    implements LogRecord {
  public static final LogSnapshot NONE =
      new LogSnapshot(Lineage.NONE, 0, 0, Seats.NONE, SpilledBytes.EMPTY);

  private static final int PIECE_BYTES = 256 * 1024;

  public LogSnapshot withImage(ByteString bytes) {
    return new LogSnapshot(lineage, index, term, seats, SpilledBytes.of(bytes));
  }

  /** This piece, with the image of the earlier ones before its own. */
  public LogSnapshot after(LogSnapshot earlier) {
    return new LogSnapshot(lineage, index, term, seats, earlier.image.concat(image.whole()));
  }

  /** The image in at least one piece. Each is read when it is needed. */
  public List<LogSnapshot> pieces() {
    return Lists.transform(
        IntStream.rangeClosed(0, image.size() / PIECE_BYTES).boxed().toList(),
        it -> pieceAt(it * PIECE_BYTES));
  }

  public Piece replyTo(Fetch fetch, int sendersTerm) {
    return new Piece(fetch, image.size(), pieceAt(fetch.offset()), sendersTerm);
  }

  private LogSnapshot pieceAt(int offset) {
    int from = Math.clamp(offset, 0, image.size());
    return withImage(image.substring(from, from + Math.min(PIECE_BYTES, image.size() - from)));
  }
}
