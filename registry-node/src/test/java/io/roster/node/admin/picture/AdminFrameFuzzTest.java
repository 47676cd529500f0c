package io.roster.node.admin.picture;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.fuzz.Fuzz;
import io.roster.net.codec.CodecException;
import io.roster.node.common.internal.meters.Distribution;
import io.roster.node.common.internal.meters.TypeUsage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AdminFrameFuzzTest {

  private static final Distribution SOME = Distribution.of(1_000, 2);
  private static final AdminFrame USAGE =
      new AdminFrame.Usage(
          9,
          new AdminFrame.Resources(1, 2, 3, 4),
          SOME,
          Distribution.EMPTY,
          Map.of("cart", new TypeUsage(5, 6, 7, SOME, SOME, SOME)),
          new BudgetStatus(
              9, 8, 7, 6, List.of(new BudgetStatus.Waiting("mailbox", "cart/1", 5, 4))),
          Optional.of("1 supervised child stays down"),
          Optional.of("a zombie"));

  private static final AdminFrame LOAD = new AdminFrame.Load(9, 8, 6, 5, 4, 3);
  private static final AdminFrame BUILT_FROM =
      new AdminFrame.BuiltFrom("0123abcd 2026-03-04", Optional.empty());

  @Test
  void nodes_of_version_9_have_the_same_bytes() throws CodecException {
    assertThat(encode(USAGE))
        .asHexString()
        .isEqualToIgnoringCase(
            "0a05557361676512ad010812120808021004180620081a0e0a0408281004c0a3099f0d10d00f2205c0a3"
                + "099f0d2a3e0a04636172741236080a100c180e220e0a0408281004c0a3099f0d10d00f2a0e0a04082810"
                + "04c0a3099f0d10d00f320e0a0408281004c0a3099f0d10d00f321f08121010180e200c2a150a076d6169"
                + "6c626f781206636172742f31180a20083a1d312073757065727669736564206368696c64207374617973"
                + "20646f776e420861207a6f6d626965");
    assertThat(encode(BUILT_FROM))
        .asHexString()
        .isEqualToIgnoringCase(
            "0a094275696c7446726f6d12150a13303132336162636420323032362d30332d3034");
    assertThat(encode(LOAD))
        .asHexString()
        .isEqualToIgnoringCase("0a044c6f6164120c08121010200c280a30083806");
  }

  @Test
  void the_third_field_of_a_load_of_version_9_is_ignored() throws CodecException {
    var bytes = ByteString.fromHex("0a044c6f61641210081210101800180e200c280a30083806");

    assertThat(AdminFrame.decode(bytes)).isEqualTo(LOAD);
  }

  @Test
  void frames() throws CodecException {
    Fuzz.codec(
        List.of(
            encode(LOAD),
            encode(USAGE),
            encode(BUILT_FROM),
            encode(new AdminFrame.BuiltFrom("", Optional.of("1.4.0"))),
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
