package io.roster.net.rpc;

import com.google.protobuf.UnsafeByteOperations;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;

/** Encodes and decodes arguments and results. */
record Payloads(ProcessSystem system, MessageTypes types) {

  byte[] encode(Class<?> type, Object value) throws CodecException {
    return types.codecOf(type).encode(value).toByteArray();
  }

  <T> T decode(Class<T> type, byte[] bytes) throws CodecException {
    return type.cast(
        types
            .codecOf(type)
            .decode(UnsafeByteOperations.unsafeWrap(bytes), alias -> ReplyTo.of(system, alias)));
  }
}
