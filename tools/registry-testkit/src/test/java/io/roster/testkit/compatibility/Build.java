package io.roster.testkit.compatibility;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A source tree in which Maven has packaged all modules. */
record Build(String label, Path root) {

  /** Maven runs the tests in the folder of their module. */
  static Build current() {
    return new Build("new", Path.of("../..").toAbsolutePath().normalize());
  }

  static Build lastRelease() {
    String root = System.getProperty("roster.released");
    if (root == null) {
      throw new IllegalStateException(
          "expected the property roster.released, got: nothing. Run bash .ci/compatibility.");
    }
    return new Build("release", Path.of(root));
  }

  /** The artifacts that the BOM manages. */
  List<String> artifacts() throws IOException {
    return Pattern.compile("<dependency>.*?<artifactId>(.*?)</artifactId>", Pattern.DOTALL)
        .matcher(Files.readString(module("registry-bom").resolve("pom.xml")))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  /** The folder may also have jars of other versions. The class path tells which was built last. */
  Path jar(String artifact) throws IOException {
    var name =
        classPath().stream()
            .map(entry -> entry.substring(entry.lastIndexOf(File.separatorChar) + 1))
            .filter(file -> file.startsWith("registry-core-"))
            .findFirst()
            .orElseThrow(
                () -> new AssertionError("expected the core on the class path of " + root));
    return module(artifact).resolve("target", name.replace("registry-core", artifact));
  }

  /** The files whose paths from the root match the regular expression, without build output. */
  List<Path> files(String regex) throws IOException {
    var wanted = Pattern.compile("(?!(.*/)?target/)(" + regex + ")");
    try (var all = Files.walk(root)) {
      return all.filter(file -> wanted.matcher(root.relativize(file).toString()).matches())
          .filter(Files::isRegularFile)
          .sorted()
          .toList();
    }
  }

  /** The class path of {@code ./roster}. */
  List<String> classPath() throws IOException {
    return List.of(
        Files.readString(module("launcher").resolve("target/classpath")).split(File.pathSeparator));
  }

  /** The argument file with the JVM options of {@code ./roster}. */
  Path jvmArguments() {
    return module("launcher").resolve("target/jvm.args");
  }

  /** The released tree may keep a module in another folder than this one does. */
  Path module(String artifact) {
    return Stream.of("", "integrations", "tools", "examples", "deploy")
        .map(folder -> root.resolve(folder, artifact))
        .filter(folder -> Files.exists(folder.resolve("pom.xml")))
        .findFirst()
        .orElseThrow(() -> new AssertionError("expected the module " + artifact + " in " + root));
  }
}
