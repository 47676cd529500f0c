package io.roster.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The application that embeds a node decides what is logged, and where. */
class LoggingBackendTest {

  @Test
  void libraries_bring_the_api_of_slf4j_and_no_backend() throws IOException {
    try (var libraries = new URLClassLoader(runtimeClassPath(), null)) {
      assertThat(libraries.getResource("org/slf4j/Logger.class")).isNotNull();
      assertThat(resources(libraries, "META-INF/services/org.slf4j.spi.SLF4JServiceProvider"))
          .isEmpty();
      assertThat(resources(libraries, "org/apache/logging/log4j/core/Logger.class")).isEmpty();
    }
  }

  /** What Maven gives to an application that depends on every library. */
  private static URL[] runtimeClassPath() throws IOException {
    try (var file = LoggingBackendTest.class.getResourceAsStream("/runtime-classpath")) {
      assertThat(file).as("written by the build, see pom.xml").isNotNull();
      var entries = new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
      return Stream.of(entries.split(File.pathSeparator, -1))
          .map(LoggingBackendTest::url)
          .toArray(URL[]::new);
    }
  }

  private static URL url(String entry) {
    try {
      return Path.of(entry).toUri().toURL();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<URL> resources(ClassLoader libraries, String name) throws IOException {
    return Collections.list(libraries.getResources(name));
  }
}
