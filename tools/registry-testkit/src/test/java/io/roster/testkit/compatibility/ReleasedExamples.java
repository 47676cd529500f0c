package io.roster.testkit.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Prepares a shell in which Maven builds the examples of the last release against the new jars.
 * Those jars are in a local repository of their own. Maven only reads the user's repository.
 */
final class ReleasedExamples {

  /** Outlasts a run, because Maven also puts here what it downloads for the examples. */
  private static final Path REPOSITORY = Path.of("target/examples-repository").toAbsolutePath();

  private ReleasedExamples() {}

  static Shell open(String name) throws IOException {
    var release = Build.lastRelease();
    var shell = new Shell(name);
    String files = "|mvnw|\\.mvn/.*|\\.ci/.*|docs/.*\\.md|integrations/registry-bom/pom\\.xml";
    for (Path file : release.files(Manual.EXAMPLES + ".*" + files)) {
      copy(file, shell.folder().resolve(release.root().relativize(file)));
    }
    // The changelog's step for an application that has kept its workers in memory.
    Files.writeString(
        shell.folder().resolve("examples/auctions/src/main/resources/application.properties"),
        "roster.store=memory\n",
        StandardOpenOption.APPEND);
    publish(version(Build.current()));
    publish(version(release));
    String usual = System.getProperty("user.home") + "/.m2/repository";
    shell.export(
        "MAVEN_ARGS",
        "-Dmaven.repo.local=%s -Dmaven.repo.local.tail=%s"
            .formatted(REPOSITORY, System.getProperty("localRepository", usual)));
    return shell;
  }

  static String version(Build build) throws IOException {
    String pom = Files.readString(build.root().resolve("pom.xml"));
    return Manual.found("<revision>(.*)</revision>", pom).findFirst().orElseThrow();
  }

  /** Copies this checkout's artifacts to where Maven looks for that version. */
  private static void publish(String version) throws IOException {
    var build = Build.current();
    publishPom("roster", build.root(), version);
    publishPom("registry-bom", build.module("registry-bom"), version);
    // The harness is not in the BOM, but registry-junit needs it.
    for (List<String> artifacts : List.of(build.artifacts(), List.of("registry-harness"))) {
      for (String artifact : artifacts) {
        publishPom(artifact, build.module(artifact), version);
        copy(build.jar(artifact), place(artifact, version, "jar"));
      }
    }
  }

  private static void publishPom(String artifact, Path module, String version) throws IOException {
    String pom = Files.readString(module.resolve("pom.xml"));
    Files.writeString(
        place(artifact, version, "pom"), pom.replace("${revision}", version(Build.current())));
  }

  private static Path place(String artifact, String version, String extension) throws IOException {
    return Files.createDirectories(REPOSITORY.resolve("io/roster", artifact, version))
        .resolve("%s-%s.%s".formatted(artifact, version, extension));
  }

  static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.getParent());
    Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
  }
}
