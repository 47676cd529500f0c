package io.roster.node;

import static java.util.stream.Collectors.joining;

import io.roster.core.internal.log.Loggers;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerType;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.security.CodeSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/** Finds the version of an application in the jars of its modules. */
final class JarVersions {

  private JarVersions() {}

  /** The different versions, with commas. Empty if no jar has one. */
  static String of(List<RosterModule> modules) {
    return modules.stream()
        .map(it -> it instanceof WorkerType<?, ?, ?> type ? type.messages() : it.getClass())
        .filter(type -> !type.getName().startsWith("io.roster."))
        .map(type -> type.getProtectionDomain().getCodeSource())
        .filter(Objects::nonNull)
        .map(CodeSource::getLocation)
        .filter(location -> location != null && location.getProtocol().equals("file"))
        .map(JarVersions::at)
        .filter(version -> !version.isEmpty())
        .distinct()
        .collect(joining(", "));
  }

  private static String at(URL location) {
    try {
      var file = new File(location.toURI());
      // A program that runs from its source has that file as its location.
      return file.isFile() && file.getName().endsWith(".jar") ? in(file) : "";
    } catch (IOException | URISyntaxException | IllegalArgumentException e) {
      Loggers.of(JarVersions.class)
          .warn("cannot read the version of {}: {}", location, e.toString());
      return "";
    }
  }

  private static String in(File file) throws IOException {
    try (var jar = new JarFile(file)) {
      Optional<String> declared =
          Optional.ofNullable(jar.getManifest())
              .map(it -> it.getMainAttributes().getValue(Attributes.Name.IMPLEMENTATION_VERSION));
      return declared.isPresent() ? declared.get() : ofMaven(jar);
    }
  }

  /**
   * By default, Maven puts the version only into this file. A jar that includes its libraries has
   * several, and nothing says which is the application's.
   */
  private static String ofMaven(JarFile jar) throws IOException {
    List<JarEntry> files =
        jar.stream()
            .filter(it -> it.getName().matches("META-INF/maven/.*/pom\\.properties"))
            .toList();
    if (files.size() != 1) {
      return "";
    }
    try (var in = jar.getInputStream(files.getFirst())) {
      var properties = new Properties();
      properties.load(in);
      return properties.getProperty("version", "");
    }
  }
}
