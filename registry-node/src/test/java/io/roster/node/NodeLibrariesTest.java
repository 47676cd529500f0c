package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeLibrariesTest {

  @Test
  void the_recommended_versions_are_those_of_the_build() {
    assertThat(Stream.concat(NodeLibraries.ALL.stream(), Stream.of(NodeLibraries.JETTY)))
        .allSatisfy(
            it -> assertThat(it.version(getClass().getClassLoader())).contains(it.current()));
  }

  @ParameterizedTest
  @CsvSource({"12.0.36, true", "12.0.38, false", "12.1.7, true", "12.1.12, false"})
  void a_vulnerable_jetty_is_reported_with_its_property(
      String version, boolean isVulnerable, @TempDir Path jar) throws IOException {
    write(jar.resolve("org/eclipse/jetty/http/HttpParser.class"), "");
    write(
        jar.resolve("META-INF/maven/org.eclipse.jetty/jetty-http/pom.properties"),
        "version=" + version);

    try (var loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
      var problem = NodeLibraries.vulnerability(loader).orElse("");

      assertThat(problem.contains("<jetty.version>")).isEqualTo(isVulnerable);
    }
  }

  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }
}
