package io.roster.node.fleet.internal;

import com.google.protobuf.ByteString;
import io.roster.core.process.ProcessSystem;
import io.roster.fuzz.Fuzz;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StateFuzzTest {

  @Test
  void messages_with_the_alias_of_their_type() throws Exception {
    try (var system = ProcessSystem.local("fuzz")) {
      var messages = MessageCodec.of(MessageTypes.standard(), system);
      var samples =
          List.of(
              messages.encode("text").toByteArray(),
              messages.encode(List.of(1, "two", Map.of("k", 3L))).toByteArray());

      Fuzz.codec(
          samples,
          bytes -> messages.decode(ByteString.copyFrom(bytes), _ -> {}),
          message -> messages.encode(message).toByteArray(),
          CodecException.class,
          IllegalArgumentException.class);
    }
  }
}
