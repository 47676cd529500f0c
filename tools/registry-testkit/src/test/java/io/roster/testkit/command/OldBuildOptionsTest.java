package io.roster.testkit.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.roster.node.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OldBuildOptionsTest {
  private final String app;
  private final String boot;

  OldBuildOptionsTest(@TempDir Path folder) throws IOException {
    app = jar(folder.resolve("app.jar"), "App.class");
    boot = jar(folder.resolve("boot.jar"), "BOOT-INF/classes/App.class");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "java -javaagent:agent.jar -jar APP --x=1",
        "java -jar 'APP'",
        "java -cp \"APP:lib/*\" Main",
        "./start APP"
      })
  void the_old_jar_takes_the_place_of_the_new_one(String command) {
    assertThat(OldBuildOptions.withJar(command.replace("APP", app), Path.of("v1/old.jar")))
        .isEqualTo(command.replace("APP", "v1/old.jar"));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "--module=APP;--from=gone.jar|option --from: expected a readable jar, got: gone.jar",
        "--module=APP;--from=pom.xml|option --from: expected a readable jar, got: pom.xml",
        "--module=APP;--from=BOOT|Give the new build with --node-command",
        "--module=APP;--from=APP|expected a load after --",
        "--module=APP;--from=APP;--rounds=2;--;true|expected no --rounds",
        "--module=APP;--from-command=old|expected --node-command, got: --module",
        "--node-command=new;--from-command=|option --from-command: expected a command",
        "--node-command=new;--from-command=old;--from=APP|got: both",
        "--node-command=java -jar BOOT;--from=gone.jar|got: gone.jar (not a file)",
        "--node-command=java -jar BOOT;--from=pom.xml|expected a readable jar, got: pom.xml",
        "--node-command=java -jar BOOT;--from=APP;--from=BOOT|expected one jar for --node-command",
        "--node-command=./start;--from=APP|got: none. Pass the old build's command",
        "--node-command=java -cp APP:BOOT Main;--from=APP|expected one existing jar",
        "--node-command=java -jar \"my new.jar\";--from=APP|expected one existing jar",
      })
  void invalid_input_is_refused_before_a_node_starts(String arguments, String says) {
    String words =
        "drill;app;" + arguments.replaceAll("\\bBOOT\\b", boot).replaceAll("\\bAPP\\b", app);
    var out = new StringWriter();

    int code =
        Main.run(
            new PrintWriter(out),
            new PrintWriter(out),
            Splitter.on(';').splitToStream(words).toArray(String[]::new));

    assertThat(out.toString()).contains(says);
    assertThat(code).isEqualTo(2);
  }

  private static String jar(Path file, String entry) throws IOException {
    try (var jar = new JarOutputStream(Files.newOutputStream(file))) {
      jar.putNextEntry(new JarEntry(entry));
    }
    return file.toString();
  }
}
