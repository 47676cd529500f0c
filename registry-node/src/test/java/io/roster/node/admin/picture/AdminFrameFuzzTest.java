package io.roster.node.admin.picture;

import com.google.protobuf.ByteString;
import io.roster.fuzz.Fuzz;
import io.roster.net.codec.CodecException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AdminFrameFuzzTest {

  @Test
  void frames() throws CodecException {
    Fuzz.codec(
        List.of(
            encode(new AdminFrame.Load(9, 8, List.of(0L, 7L), 6, 5, 4, 3)),
            encode(new AdminFrame.Ask(1, "POST /drain", Map.of("node", "b"))),
            encode(new AdminFrame.Reply(1, 200, "{}"))),
        bytes -> AdminFrame.decode(ByteString.copyFrom(bytes)),
        AdminFrameFuzzTest::encode,
        CodecException.class);
  }

  private static byte[] encode(AdminFrame frame) throws CodecException {
    return AdminFrame.CODEC.encode(frame).toByteArray();
  }
}
