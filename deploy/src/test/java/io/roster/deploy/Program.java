package io.roster.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;

/** Runs a program that checks a file. */
final class Program {

  private Program() {}

  /** Returns the output. Fails unless the exit code is zero. */
  static String run(String... command) throws IOException, InterruptedException {
    var process = new ProcessBuilder(command).redirectErrorStream(true).start();
    var output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("exit code of %s:%n%s", command[0], output).isZero();
    return output;
  }
}
