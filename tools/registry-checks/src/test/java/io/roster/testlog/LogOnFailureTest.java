package io.roster.testlog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class LogOnFailureTest {

  /** Surefire does not run static nested classes. */
  static class Sample {

    @Test
    void passes() {
      System.err.println("provoked");
    }

    @Test
    void fails() {
      System.err.print("first" + ".".repeat(1 << 20) + "last");
      throw new AssertionError();
    }
  }

  @Test
  void a_passing_test_prints_nothing() {
    assertThat(printedBy("passes")).isEmpty();
  }

  @Test
  void a_failing_test_prints_the_end_of_its_log() {
    assertThat(printedBy("fails"))
        .contains("bytes left out")
        .doesNotContain("first")
        .endsWith("last");
  }

  private static String printedBy(String method) {
    var before = System.err;
    var printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      var request =
          LauncherDiscoveryRequestBuilder.request().selectors(selectMethod(Sample.class, method));
      LauncherFactory.create().execute(request.build());
    } finally {
      System.setErr(before);
    }
    return printed.toString(UTF_8);
  }
}
