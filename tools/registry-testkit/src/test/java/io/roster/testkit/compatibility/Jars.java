package io.roster.testkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

/** Builds jars with the tools of the JDK. */
final class Jars {

  private Jars() {}

  /** Compiles the sources against nothing but {@code classPath}, and returns {@code jar}. */
  static Path compile(List<Path> sources, List<String> classPath, Path jar) throws IOException {
    var classes = Files.createTempDirectory(jar.toAbsolutePath().getParent(), "classes").toString();
    var arguments = new ArrayList<>(List.of("-proc:none", "-d", classes, "-cp"));
    arguments.add(classPath.isEmpty() ? classes : String.join(File.pathSeparator, classPath));
    sources.forEach(source -> arguments.add(source.toString()));
    run("javac", arguments);
    run("jar", List.of("--create", "--file", jar.toString(), "-C", classes, "."));
    return jar;
  }

  private static void run(String tool, List<String> arguments) {
    var output = new StringWriter();
    var writer = new PrintWriter(output, true);
    int code =
        ToolProvider.findFirst(tool)
            .orElseThrow()
            .run(writer, writer, arguments.toArray(String[]::new));
    assertThat(code).as("exit code of %s: %s", tool, output).isZero();
  }
}
