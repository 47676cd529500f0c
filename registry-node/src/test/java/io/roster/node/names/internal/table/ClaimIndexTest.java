package io.roster.node.names.internal.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.roster.node.LogLines;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.names.claim.SampleClaims;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClaimIndexTest {
  @Test
  void a_fault_is_logged_once_with_the_rule_that_applies_instead() {
    var index =
        new ClaimIndex(
            SampleClaims.node("z"),
            new ClaimTable(1, ProtocolLimits.USUAL),
            _ -> Optional.of(SampleClaims.claim("z", 1, 1)),
            (_, _, _, _) -> {},
            _ -> {});
    index.add(SampleClaims.claim("a", 1, 10), 0);

    try (var log = new LogLines(ClaimIndex.class)) {
      index.add(SampleClaims.claim("b", 1, 20), 0);
      for (int i = 0; i < 3; i++) {
        assertThat(index.winner(SampleClaims.NAME)).contains(SampleClaims.claim("a", 1, 10));
      }

      assertThat(log.all())
          .singleElement(STRING)
          .startsWith("ERROR")
          .contains("expected one of", "the older registration keeps the name");
    }
  }
}
