package io.roster.net.rpc;

import com.google.protobuf.UnsafeByteOperations;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import java.util.stream.Stream;

/** Encodes and decodes arguments and results. */
record Payloads(ProcessSystem system, MessageTypes types) {

  /** Throws {@link IllegalArgumentException} if a type of {@code export} cannot be encoded. */
  void check(String name, Exports.Export export) {
    try {
      Stream.of(export.argument(), export.result())
          .filter(type -> type != Void.class)
          .forEach(types::codecOf);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("rpc " + name + ": " + e.getMessage(), e);
    }
  }

  byte[] encode(Class<?> type, Object value) throws CodecException {
    return type == Void.class ? new byte[0] : types.codecOf(type).encode(value).toByteArray();
  }

  @SuppressWarnings("NullAway") // the only value of Void
  <T> T decode(Class<T> type, byte[] bytes) throws CodecException {
    return type == Void.class
        ? null
        : type.cast(
            types
                .codecOf(type)
                .decode(
                    UnsafeByteOperations.unsafeWrap(bytes), alias -> ReplyTo.of(system, alias)));
  }
}
