package io.roster.junit.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;

/** Compiles one version of some code against Roster, for a class loader of its own. */
final class Build {

  private Build() {}

  /** {@code sources} has the text of each top-level class, by its full name. */
  static URLClassLoader compile(Path folder, Map<String, String> sources) throws IOException {
    var files = new ArrayList<Path>();
    for (var source : sources.entrySet()) {
      Path file = folder.resolve(source.getKey().replace('.', '/') + ".java");
      Files.createDirectories(file.getParent());
      files.add(Files.writeString(file, source.getValue()));
    }
    var compiler = ToolProvider.getSystemJavaCompiler();
    var errors = new StringWriter();
    var options = List.of("-proc:none", "-cp", System.getProperty("java.class.path"));
    try (var manager = compiler.getStandardFileManager(null, null, UTF_8)) {
      var units = manager.getJavaFileObjectsFromPaths(files);
      boolean isCompiled = compiler.getTask(errors, manager, null, options, null, units).call();
      assertThat(isCompiled).withFailMessage(errors::toString).isTrue();
    }
    return new URLClassLoader(new URL[] {folder.toUri().toURL()}, Build.class.getClassLoader());
  }
}
