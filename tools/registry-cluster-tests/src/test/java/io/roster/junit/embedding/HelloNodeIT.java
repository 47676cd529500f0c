package io.roster.junit.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Runs the program of {@code docs/applications/embedding.md} as its reader does. */
class HelloNodeIT {

  @Test
  void the_program_greets_itself_without_jvm_options() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var command = new ProcessBuilder(java, "-Xmx256m", HelloNode.class.getName(), "a", "0");
    command.environment().put("CLASSPATH", System.getProperty("java.class.path"));

    Process node = command.redirectErrorStream(true).start();

    try {
      node.getOutputStream().write('\n');
      node.getOutputStream().flush();
      assertThat(node.inputReader().lines().filter(line -> line.contains("Replied")).findFirst())
          .get()
          .asString()
          .endsWith("Replied[value=Hello a, from a]");
    } finally {
      node.destroyForcibly().waitFor();
    }
  }
}
