package io.roster.testkit.compatibility;

import com.google.common.collect.Streams;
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

  /** Oldest first. */
  static List<Build> releases() {
    var roots = System.getProperty("roster.released");
    if (roots == null) {
      throw new IllegalStateException(
          "expected the property roster.released, got: nothing. Run bash .ci/compatibility.");
    }
    return Streams.mapWithIndex(
            Stream.of(roots.split(File.pathSeparator)),
            (root, index) -> new Build("release" + (index + 1), Path.of(root)))
        .toList();
  }

  /** It stores workers only in memory, and in another form. */
  static Build firstRelease() {
    return releases().getFirst();
  }

  /** The later releases, which have databases, exports and exactly-once calls. */
  static List<Build> releasesWithStores() {
    return releases().stream().skip(1).toList();
  }

  /** It has schema 2, and no jobs or calendar timers. */
  static Build secondRelease() {
    return releases().get(1);
  }

  /** The releases from the third on, which also have HTTP, jobs, calendar timers and schema 3. */
  static List<Build> releasesWithLeases() {
    return releases().stream().skip(2).toList();
  }

  /** The artifacts that the BOM manages. */
  List<String> artifacts() throws IOException {
    return inBom("<dependency>.*?<artifactId>(.*?)</artifactId>");
  }

  Path jar(String artifact) throws IOException {
    var version = inBom("<version>(.*?)</version>").getFirst();
    return module(artifact).resolve("target", artifact + "-" + version + ".jar");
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
  private Path module(String artifact) {
    return Stream.of("", "integrations", "tools", "examples", "deploy")
        .map(folder -> root.resolve(folder, artifact))
        .filter(folder -> Files.exists(folder.resolve("pom.xml")))
        .findFirst()
        .orElseThrow(() -> new AssertionError("expected the module " + artifact + " in " + root));
  }

  private List<String> inBom(String regex) throws IOException {
    return Pattern.compile(regex, Pattern.DOTALL)
        .matcher(Files.readString(module("registry-bom").resolve("pom.xml")))
        .results()
        .map(found -> found.group(1))
        .toList();
  }
}
