package io.roster.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.classfile.ClassFile;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CacheableJarTest {

  @Test
  void the_copy_of_picocli_has_a_newer_format_and_passes_the_verifier(@TempDir Path folder)
      throws Exception {
    Path jar = folder.resolve("picocli.jar");

    CacheableJar.copy(CommandLine.class, jar);

    try (var loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null);
        var file = loader.getResourceAsStream("picocli/CommandLine.class")) {
      assertThat(ClassFile.of().parse(file.readAllBytes()).majorVersion())
          .isEqualTo(ClassFile.JAVA_8_VERSION);
      assertThat(Class.forName(CommandLine.class.getName(), true, loader).getClassLoader())
          .isSameAs(loader);
    }
  }
}
