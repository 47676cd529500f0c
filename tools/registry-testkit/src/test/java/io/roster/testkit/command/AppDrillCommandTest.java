package io.roster.testkit.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppDrillCommandTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "--module=pom.xml|expected a readable jar, got: pom.xml",
        "--node-command=java App|expected --module or --node-command, got: both",
        "--node-command=|option --node-command: expected a command",
        "--check=|option --check: expected a command",
        "--store=mysql://ann:secret@db|got: mysql://...",
        "--nodes=1|expected 2 to 9, got: 1",
        "--nodes=10|expected 2 to 9, got: 10",
        "--rounds=0|expected 1 to 1000, got: 0",
        "--rounds=1001|expected 1 to 1000, got: 1001",
        "--port=65001|expected 1 to 65000",
        "--faults=flood|expected one of split, kill, pause",
        "--hold=24h|expected a time below 24h",
        "--recover-within=0s|expected at least 1s",
        "--report=/no/such/folder/a.html|expected a file in an existing folder",
        "api.jar|expected -- before the command, got: api.jar",
        "--|expected a command after --",
      })
  void invalid_input_is_refused_before_a_node_starts(
      String argument, String says, @TempDir Path folder) throws IOException {
    Path jar = folder.resolve("app.jar");
    new JarOutputStream(Files.newOutputStream(jar), new Manifest()).close();
    var out = new StringWriter();

    int code =
        Main.run(
            new PrintWriter(out),
            new PrintWriter(out),
            "drill",
            "app",
            "--module=" + jar,
            argument);

    assertThat(out.toString()).contains(says);
    assertThat(code).isEqualTo(2);
  }
}
