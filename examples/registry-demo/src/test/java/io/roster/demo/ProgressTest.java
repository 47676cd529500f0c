package io.roster.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class ProgressTest {

  private final StringWriter out = new StringWriter();

  @Test
  void a_silent_wait_is_named_until_it_has_a_result() {
    try (var progress = new Progress(new PrintWriter(out), false)) {
      progress.step("node a starts");
      progress.waitFor("node a");
      progress.remind();
      progress.remind();
      progress.detail("it is ready");
      progress.remind();
      progress.remind();
    }

    assertThat(out.toString()).contains("waiting for node a").endsWith("it is ready\n");
  }
}
