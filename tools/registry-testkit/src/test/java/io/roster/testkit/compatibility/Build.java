package io.roster.testkit.compatibility;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A source tree in which Maven has packaged all modules. */
record Build(String label, Path root) {

  /** Maven runs the tests in the folder of their module. */
  static Build current() {
    return new Build("new", Path.of("../..").toAbsolutePath().normalize());
  }

  static Build lastRelease() {
    return release(releasedCommits().size()).orElseThrow();
  }

  /** Those to compare with, oldest first: all, or only the last. */
  static List<Build> releases() {
    return releasesFrom(1);
  }

  /** It stores workers only in memory, and in another form. Only slow tests have it. */
  static Build firstRelease() {
    return release(1).orElseThrow();
  }

  /** The later releases, which have databases, exports and exactly-once calls. */
  static List<Build> releasesWithStores() {
    return releasesFrom(2);
  }

  /** It has schema 2, and no jobs or calendar timers. Only slow tests have it. */
  static Build secondRelease() {
    return release(2).orElseThrow();
  }

  /** The releases from the third on, which also have HTTP, jobs, calendar timers and schema 3. */
  static List<Build> releasesWithLeases() {
    return releasesFrom(3);
  }

  /** The releases from the fourth on, which also replicate leases and store begun attempts. */
  static List<Build> releasesWithElections() {
    return releasesFrom(4);
  }

  /** The releases from the fifth on, which also have {@code cluster kill} and {@code drill app}. */
  static List<Build> releasesWithClusterFaults() {
    return releasesFrom(5);
  }

  /** The releases from the sixth on, whose voters keep a log. */
  static List<Build> releasesWithLog() {
    return releasesFrom(6);
  }

  /** Its log records no version. Only slow tests have it. */
  static Build firstReleaseWithLog() {
    return release(6).orElseThrow();
  }

  /** Its voters keep no log, so they cannot run beside later ones. Only slow tests have it. */
  static Build lastReleaseWithoutLog() {
    return release(5).orElseThrow();
  }

  private static List<Build> releasesFrom(int first) {
    return IntStream.rangeClosed(first, releasedCommits().size())
        .mapToObj(Build::release)
        .flatMap(Optional::stream)
        .toList();
  }

  /** The folder of a release has the name of its commit. */
  private static Optional<Build> release(int number) {
    var roots = System.getProperty("roster.released");
    if (roots == null) {
      throw new IllegalStateException(
          "expected the property roster.released, got: nothing. Run bash .ci/compatibility.");
    }
    String commit = releasedCommits().get(number - 1);
    return Stream.of(roots.split(File.pathSeparator))
        .map(Path::of)
        .filter(root -> root.endsWith(commit))
        .findFirst()
        .map(root -> new Build("release" + number, root));
  }

  private static List<String> releasedCommits() {
    try {
      return Files.readAllLines(current().root.resolve(".ci/released"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
