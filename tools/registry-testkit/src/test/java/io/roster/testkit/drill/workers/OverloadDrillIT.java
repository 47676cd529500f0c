package io.roster.testkit.drill.workers;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The short form of the drill. It judges no speed. */
@Requires(Requirement.POSTGRES)
@Timeout(900)
@Tag("slow")
@Tag("alone")
class OverloadDrillIT {
  @TempDir Path logs;

  @Test
  @Tag("smoke")
  void no_node_dies_of_casts_to_a_slow_worker() throws Exception {
    assertSafe(EnumSet.of(Overload.CASTS));
  }

  @Test
  void no_node_dies_and_every_message_is_handled_or_counted() throws Exception {
    assertSafe(EnumSet.of(Overload.CASTS, Overload.STALLED, Overload.SENDS));
  }

  private void assertSafe(Set<Overload> loads) throws Exception {
    var verdict = OverloadDrill.run(StoreChoice.POSTGRES, loads, logs, System.err::println);

    assertThat(verdict.isSafe()).as("%s", verdict.toJson()).isTrue();
  }
}
