package io.roster.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Normal operations log no warnings. */
@Timeout(600)
@Tag("slow")
class HealthyLogIT {

  private static final int ATTEMPTS = 3;

  @TempDir Path folder;

  @Test
  void a_start_a_join_a_leave_and_a_rolling_restart_log_no_warning_and_no_lasting_suspicion()
      throws Exception {
    var log = lifecycle(1);
    // Retry if the machine stalled: the nodes are right to warn about that.
    for (int attempt = 2;
        attempt <= ATTEMPTS && hasPauses(log) && !complaints(log).isEmpty();
        attempt++) {
      log = lifecycle(attempt);
    }

    assertThat(log).anyMatch(line -> line.endsWith(" has left"));
    assertThat(complaints(log)).isEmpty();
  }

  /** A suspicion of a second or more ends with "replies again" or "is dead". */
  private static List<String> complaints(List<String> log) {
    return log.stream()
        .filter(line -> line.matches(".*( WARN | ERROR |WARNING|xception|replies again|is dead).*"))
        .toList();
  }

  private List<String> lifecycle(int attempt) throws InterruptedException {
    try (var nodes = new RealNodes(folder.resolve("attempt-" + attempt))) {
      for (var name : List.of("a", "b", "c", "joins")) {
        nodes.start(name);
      }
      assertThat(nodes.leave("joins")).isTrue();
      for (var name : List.of("a", "b", "c")) {
        assertThat(nodes.leave(name)).isTrue();
        nodes.start(name);
      }
      return nodes.log();
    }
  }

  private static boolean hasPauses(List<String> log) {
    return log.stream().anyMatch(line -> line.contains("did not run for"));
  }
}
