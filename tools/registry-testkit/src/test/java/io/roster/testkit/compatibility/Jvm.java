package io.roster.testkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A child JVM, with the files of its standard output and its standard error. */
record Jvm(Process process, Path out, Path log) {

  /** The complete lines that it has printed so far. */
  List<String> lines() throws IOException {
    var text = new String(Files.readAllBytes(out), StandardCharsets.UTF_8);
    return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
  }

  /** Writes a line to its standard input. */
  void tell(String line) throws IOException {
    process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
  }

  /** Tells a client the name of a step, which it prints once its checks have passed. */
  void check(String step) throws IOException {
    tell(step);
    Lab.patiently("the step " + step)
        .failFast("the client has failed, see " + log, () -> !process.isAlive())
        .until(() -> lines().contains(step));
  }

  /** Waits for the exit code 0, and returns all lines. */
  List<String> awaitSuccess() throws IOException, InterruptedException {
    assertThat(process.waitFor(Lab.DEADLINE)).as("has exited, see %s", log).isTrue();
    assertThat(process.exitValue()).as("exit code, see %s", log).isZero();
    return lines();
  }

  /** Waits for another exit code, and expects the texts in its standard error. */
  void awaitFailure(String... texts) throws InterruptedException {
    assertThat(process.waitFor(Lab.DEADLINE)).as("has exited, see %s", log).isTrue();
    assertThat(process.exitValue()).isNotZero();
    assertThat(log).content(StandardCharsets.UTF_8).contains(texts);
  }

  /** Sends SIGTERM, and then does the same as {@link #awaitSuccess}. */
  List<String> stop() throws IOException, InterruptedException {
    process.destroy();
    return awaitSuccess();
  }
}
