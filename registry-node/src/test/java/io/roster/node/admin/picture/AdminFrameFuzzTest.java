package io.roster.node.admin.picture;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

  private static final Distribution SOME = Distribution.of(900, 3).plus(Distribution.of(70, 1));
  private static final UsageFrame USAGE =
      new UsageFrame.Usage(
          9,
          new UsageFrame.Resources(1, 2, 3, 4),
          SOME,
          Distribution.EMPTY,
          Map.of("cart", new TypeUsage(5, 6, 7, SOME, SOME, SOME)),
          Optional.of(
              new BudgetStatus(
                  9, 8, 7, 6, List.of(new BudgetStatus.Waiting("mailbox", "cart/1", 5, 4)))),
          Optional.of("1 supervised child stays down"),
          Optional.of("a zombie"));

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

  @Test
  void usages() throws CodecException {
    Fuzz.codec(
        List.of(encode(USAGE), encode(new UsageFrame.BuiltFrom("0123abcd 2026-03-04"))),
        bytes -> UsageFrame.decode(ByteString.copyFrom(bytes)),
        AdminFrameFuzzTest::encode,
        CodecException.class);
  }

  /** Both share a feature, and a node of an earlier version knows only one of them. */
  @Test
  void a_usage_and_the_other_frames_are_not_mistaken_for_each_other() {
    assertThatThrownBy(() -> AdminFrame.decode(ByteString.copyFrom(encode(USAGE))))
        .isInstanceOf(CodecException.class);
    var load = new AdminFrame.Load(9, 8, List.of(0L, 7L), 6, 5, 4, 3);
    assertThatThrownBy(() -> UsageFrame.decode(ByteString.copyFrom(encode(load))))
        .isInstanceOf(CodecException.class);
  }

  private static byte[] encode(UsageFrame frame) throws CodecException {
    return UsageFrame.CODEC.encode(frame).toByteArray();
  }

  private static byte[] encode(AdminFrame frame) throws CodecException {
    return AdminFrame.CODEC.encode(frame).toByteArray();
  }
}
