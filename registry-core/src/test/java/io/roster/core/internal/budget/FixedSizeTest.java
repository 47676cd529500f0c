package io.roster.core.internal.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Alias;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.util.List;
import org.junit.jupiter.api.Test;

class FixedSizeTest {
  record Call(long amount, DayOfWeek day, ReplyTo<Long> reply) {}

  record Note(int number, String text) {}

  @Test
  void a_call_with_only_scalars_is_small() {
    var node = new NodeId(new NodeName("a"), 1);
    try (var system = ProcessSystem.builder(node).build()) {
      assertThat(
              FixedSize.isSmall(
                  new Call(1, DayOfWeek.MONDAY, ReplyTo.of(system, new Alias(node, 1)))))
          .isTrue();
    }
  }

  @Test
  void a_value_whose_class_allows_any_size_is_not() {
    assertThat(List.of(new Note(1, ""), "", BigInteger.ONE, new byte[0], List.of()))
        .noneMatch(FixedSize::isSmall);
  }
}
