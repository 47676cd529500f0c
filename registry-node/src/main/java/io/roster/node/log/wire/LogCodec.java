package io.roster.node.log.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.net.codec.MessageTypes;
import io.roster.net.wire.RegistryWire;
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
public final class LogCodec {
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

  public static final RegistryWire<LogRecord> RECORDS = new RegistryWire<>(LogRecord.class, TYPES);
  public static final RegistryWire<LogStep> STEPS = new RegistryWire<>(LogStep.class, TYPES);
  public static final RegistryWire<LogImage> IMAGES = new RegistryWire<>(LogImage.class, TYPES);
  public static final RegistryWire<LogMessage.Seen> SEEN =
      new RegistryWire<>(LogMessage.Seen.class, TYPES);
  private static final RegistryWire<LogMessage> MESSAGES =
      new RegistryWire<>(LogMessage.class, TYPES);

  private LogCodec() {}

  public static ByteString encode(LogMessage message) {
    return VoterFrame.LOG.wrap(MESSAGES.encode(message));
  }

  public static LogMessage decode(ByteString bytes) throws WireException {
    try {
      return MESSAGES.decodeLogged(VoterFrame.LOG.unwrap(bytes));
    } catch (IllegalArgumentException e) {
      throw new WireException(String.valueOf(e.getMessage()), e);
    }
  }
}
