package io.roster.net.codec;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireReader.Source;
import io.roster.net.codec.internal.WireWriter;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the bytes of each message that has arrived with components which its class lacks, for
 * as long as the instance lives. A node that only passes it on, as after a move of its worker, then
 * drops nothing. Thread-safe.
 */
final class WiderMessages {

  enum Origin {
    NODE,
    /** Its bytes have reply addresses that no node may believe. */
    CLIENT,
    /** Its bytes may have aliases that only a caller can read. */
    REPLY
  }

  private record Original(
      String type, ByteString value, Origin origin, MessageBody body, ReplyAddresses replies) {}

  private static final int ENTRY_BYTES = 256;

  private final Cache<Object, Original> originals;

  /** Beyond {@code bytesMax}, the oldest messages are forgotten. */
  WiderMessages(long bytesMax) {
    originals =
        CacheBuilder.newBuilder()
            .weakKeys()
            .concurrencyLevel(1)
            .maximumWeight(bytesMax)
            .<Object, Original>weigher((message, it) -> ENTRY_BYTES + it.value().size())
            .build();
  }

  Object read(String type, MessageBody body, WireReader in, Origin origin) throws CodecException {
    Object message = TypeCodec.read(type, body, in);
    if (in.skipped() > 0) {
      originals.put(message, new Original(type, in.bytes(), origin, body, in.replies()));
    }
    return message;
  }

  void onCopy(Object message, Object copy) {
    Original original = originalOf(message);
    if (original != null) {
      originals.put(copy, original);
    }
  }

  /** The bytes that {@code message} has arrived in, or else {@code known}, which encodes it. */
  Encoded.Outbound outbound(Object message, Encoded known, boolean isReply) {
    Original it = originalOf(message);
    return it == null || isReply != (it.origin() == Origin.REPLY) || !fits(it, message, known)
        ? new Encoded.Outbound(known, false)
        : new Encoded.Outbound(
            new Encoded(it.type(), it.value(), known.replyTo()), it.origin() == Origin.CLIENT);
  }

  /** Spares the lookup while there is no message of newer code. Lookups clear the dead entries. */
  private @Nullable Original originalOf(Object message) {
    return originals.size() == 0 ? null : originals.getIfPresent(message);
  }

  /**
   * A handler may have changed a collection of the message in place. And a user's codec may return
   * one instance for many messages.
   */
  @SuppressWarnings("ReferenceEquality")
  private static boolean fits(Original it, Object message, Encoded known) {
    var in = new WireReader(it.value(), it.replies(), Source.STORED_MESSAGE);
    var out = new WireWriter();
    try {
      Object again = TypeCodec.read(it.type(), it.body(), in);
      it.body().writeWhole(out, again);
      return again != message && out.toByteString().equals(known.value());
    } catch (CodecException e) {
      return false;
    }
  }
}
