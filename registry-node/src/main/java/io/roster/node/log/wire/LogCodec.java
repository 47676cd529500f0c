package io.roster.node.log.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.TypeCodec;
import io.roster.net.wire.IdentityWire;
import io.roster.net.wire.WireException;
import io.roster.node.log.internal.message.LogImage;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogRecord;
import io.roster.node.log.internal.message.LogStep;
import io.roster.node.log.internal.message.SpilledBytes;
import io.roster.node.quorum.wire.VoterFrame;

/**
 * Encodes the log's records as Protobuf, like the states of workers. Disks keep these bytes, so a
 * record keeps its name, and gains components only at its end.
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
  private static final LogCodec<LogMessage> MESSAGES = new LogCodec<>(LogMessage.class);

  private final Class<T> type;
  private final TypeCodec codec;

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

  public static ByteString encode(LogMessage message) {
    return VoterFrame.LOG.wrap(MESSAGES.write(message));
  }

  public static LogMessage decode(ByteString bytes) throws WireException {
    try {
      return MESSAGES.read(VoterFrame.LOG.unwrap(bytes));
    } catch (IllegalArgumentException e) {
      throw new WireException(String.valueOf(e.getMessage()), e);
    }
  }
}
