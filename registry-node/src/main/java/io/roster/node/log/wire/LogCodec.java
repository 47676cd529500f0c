package io.roster.node.log.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.Field;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.TypeCodec;
import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.log.internal.message.LogImage;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogRecord;
import io.roster.node.log.internal.message.LogStep;
import io.roster.node.log.internal.message.SpilledBytes;
import io.roster.proto.names.NamesFrame;
import io.roster.proto.names.UnregisterAnswer;

/**
 * Encodes the log's records as Protobuf, like the states of workers. Disks keep these bytes, so a
 * record keeps its name, and gains components only at its end.
 *
 * <p>Messages share the feature of the names: a node without the log reads one as the reply to a
 * request that it never made, and ignores it.
 */
public final class LogCodec<T> {
  private static final MessageTypes TYPES =
      MessageTypes.builder()
          .codec(
              "log.bytes",
              ByteString.class,
              byte[].class,
              ByteString::toByteArray,
              UnsafeByteOperations::unsafeWrap)
          .codec(
              "log.image",
              SpilledBytes.class,
              byte[].class,
              it -> it.whole().toByteArray(),
              it -> SpilledBytes.of(UnsafeByteOperations.unsafeWrap(it)))
          .build();

  public static final LogCodec<LogRecord> RECORDS = new LogCodec<>(LogRecord.class);
  public static final LogCodec<LogStep> STEPS = new LogCodec<>(LogStep.class);
  public static final LogCodec<LogImage> IMAGES = new LogCodec<>(LogImage.class);
  private static final LogCodec<Suffix> MESSAGES = new LogCodec<>(Suffix.class);

  private static final ByteString REPLY =
      NamesFrame.newBuilder()
          .setUnregisterAnswer(UnregisterAnswer.getDefaultInstance())
          .build()
          .toByteString();

  /** The prefix of the quorum has the reply another number of times. */
  private static final ByteString PREFIX =
      REPLY
          .concat(REPLY)
          .concat(NamesFrame.newBuilder().setScope("default").build().toByteString());

  private final Class<T> type;
  private final TypeCodec codec;

  /** A {@code NamesFrame} has no field of this number. */
  private record Suffix(@Field(200) LogMessage message) {}

  private LogCodec(Class<T> type) {
    this.type = type;
    codec = TYPES.codecOf(type);
  }

  public ByteString write(T value) {
    try {
      return codec.encode(value);
    } catch (CodecException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Throws {@link IllegalArgumentException} for malformed bytes. */
  public T read(ByteString bytes) {
    try {
      return type.cast(codec.decode(bytes, IdentityWire.NO_REPLIES));
    } catch (CodecException e) {
      throw new IllegalArgumentException("cannot read the voters' log: " + e.getMessage(), e);
    }
  }

  public static boolean isLogFrame(ByteString bytes) {
    return bytes.startsWith(PREFIX);
  }

  public static ByteString encode(LogMessage message) {
    return PREFIX.concat(MESSAGES.write(new Suffix(message)));
  }

  public static LogMessage decode(ByteString bytes) throws WireException {
    if (!isLogFrame(bytes)) {
      throw new WireException("expected a message of the log, got: another prefix");
    }
    try {
      return MESSAGES.read(bytes.substring(PREFIX.size())).message;
    } catch (IllegalArgumentException e) {
      throw new WireException(String.valueOf(e.getMessage()), e);
    }
  }
}
