package io.roster.node.fleet.internal;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.roster.core.process.ProcessSystem;
import io.roster.fuzz.Fuzz;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.codec.MessageCodec;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StateFuzzTest {

  @Test
  void messages_with_the_alias_of_their_type() throws Exception {
    try (var system = ProcessSystem.local("fuzz")) {
      var messages = new MessageCodec(MessageTypes.standard(), system);
      var samples =
          List.of(
              join(messages.pack("text")), join(messages.pack(List.of(1, "two", Map.of("k", 3L)))));

      Fuzz.codec(
          samples,
          bytes -> messages.unpack(split(bytes)),
          message -> join(messages.pack(message)),
          CodecException.class,
          IllegalArgumentException.class);
    }
  }

  record Args(String name, List<Long> limits) {}

  @Test
  void arguments_with_their_layouts() throws Exception {
    try (var system = ProcessSystem.local("fuzz")) {
      var messages = new MessageCodec(MessageTypes.standard(), system);

      Fuzz.codec(
          List.of(messages.encodeValue(Args.class, new Args("a", List.of(1L))).toByteArray()),
          bytes -> messages.decodeValue(Args.class, ByteString.copyFrom(bytes)),
          args -> messages.encodeValue(Args.class, args).toByteArray(),
          CodecException.class);
    }
  }

  /** The alias, a zero and the value in one array, so that the fuzzer changes both. */
  private static byte[] join(Packed message) {
    return Bytes.concat(message.type().getBytes(US_ASCII), new byte[1], message.value());
  }

  private static Packed split(byte[] bytes) {
    int zero = Bytes.indexOf(bytes, (byte) 0);
    checkArgument(zero > 0, "expected an alias");
    return new Packed(
        new String(bytes, 0, zero, US_ASCII), Arrays.copyOfRange(bytes, zero + 1, bytes.length));
  }
}
