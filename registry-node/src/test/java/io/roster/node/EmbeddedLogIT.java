package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The log of an application that embeds nodes and has set the levels that the docs advise. */
@Timeout(300)
@Tag("slow")
class EmbeddedLogIT {

  @TempDir private Path folder;

  @Test
  void nodes_that_start_join_and_leave_log_no_warning() throws Exception {
    try (var app = NodeJvm.start(folder, EmbeddedLifecycle.class)) {
      assertThat(app.exitCode(Duration.ofMinutes(4))).as(app.err()).isZero();

      assertThat(app.err()).isEmpty();
    }
  }
}
