package io.roster.junit.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Runs the program of {@code docs/applications/embedding.md} as its reader does. */
class HelloNodeIT {

  @Test
  void the_program_starts_a_node_without_jvm_options() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var command = new ProcessBuilder(java, "-Xmx256m", HelloNode.class.getName(), "a", "0");
    command.environment().put("CLASSPATH", System.getProperty("java.class.path"));

    Process node = command.redirectErrorStream(true).start();

    try {
      assertThat(node.inputReader().lines().anyMatch("a is ready"::equals)).isTrue();
    } finally {
      node.destroyForcibly().waitFor();
    }
  }
}
