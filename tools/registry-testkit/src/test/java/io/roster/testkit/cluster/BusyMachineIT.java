package io.roster.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that get little processor time because other programs use it. */
@Timeout(600)
@Tag("slow")
@Tag("alone")
class BusyMachineIT {

  private static final int PROGRAMS = 15;
  private static final Duration BUSY = Duration.ofSeconds(30);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path folder;

  @Test
  void a_busy_machine_causes_no_false_deaths_and_a_kill_is_still_detected() throws Exception {
    try (var nodes = new RealNodes(folder);
        var programs = ChildProcesses.open()) {
      for (var name : List.of("a", "b", "c")) {
        nodes.start(name, "--preset=lan");
      }

      keepBusy(programs);

      await()
          .during(BUSY)
          .atMost(BUSY.plus(TIMEOUT))
          .untilAsserted(() -> assertThat(deaths(nodes)).isEmpty());
      nodes.kill("c");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(deaths(nodes))
                      .anyMatch(line -> line.matches("a.log: .* c#\\d+ is dead"))
                      .anyMatch(line -> line.matches("b.log: .* c#\\d+ is dead"))
                      .hasSize(2));
    }
  }

  /**
   * Linux shares the CPU among sessions. With a session for each program, the three nodes together
   * get as much as one program.
   */
  private static void keepBusy(ChildProcesses programs) throws IOException {
    for (int i = 0; i < PROGRAMS; i++) {
      var _ =
          programs.start(
              new ProcessBuilder("setsid", "sh", "-c", "while :; do :; done").inheritIO());
    }
  }

  private static List<String> deaths(RealNodes nodes) {
    return nodes.log().stream().filter(line -> line.endsWith(" is dead")).toList();
  }
}
