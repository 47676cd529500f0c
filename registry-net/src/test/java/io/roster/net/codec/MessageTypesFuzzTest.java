package io.roster.net.codec;

import com.google.protobuf.ByteString;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.fuzz.Fuzz;
import io.roster.net.codec.MessageTypesTest.Holder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fuzzes the decoder with messages of every supported type. */
class MessageTypesFuzzTest {

  private final MessageTypes types = new MessageTypesTest().types;

  @Test
  void messages_of_all_types() throws Exception {
    var samples = new ArrayList<byte[]>();
    for (Object message : MessageTypesTest.messages().toList()) {
      samples.add(encode(new Holder(message, List.of(message, "next"))));
    }

    try (var system = ProcessSystem.local("fuzz")) {
      Fuzz.codec(
          samples,
          bytes ->
              types.decode(
                  "holder", ByteString.copyFrom(bytes), alias -> ReplyTo.of(system, alias)),
          this::encode,
          CodecException.class);
    }
  }

  @Test
  void collections_and_everyday_types() throws Exception {
    TypeCodec codec = RandomValues.TYPES.codecOf(Object.class);
    var samples = new ArrayList<byte[]>();
    for (int seed = 0; seed < 400; seed++) {
      var values = new RandomValues(seed, false);
      samples.add(codec.encode(seed % 20 == 0 ? values.declared(0) : values.any(1)).toByteArray());
    }

    try (var system = ProcessSystem.local("fuzz")) {
      Fuzz.codec(
          samples,
          bytes -> codec.decode(ByteString.copyFrom(bytes), alias -> ReplyTo.of(system, alias)),
          value -> codec.encode(value).toByteArray(),
          CodecException.class);
    }
  }

  private byte[] encode(Object message) throws CodecException {
    return types.encode(message).value().toByteArray();
  }
}
