package io.roster.testkit.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.testkit.internal.SearchPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the installed server programs of PostgreSQL. */
final class PostgresBinaries {

  static final String MISSING =
      "initdb, postgres, psql and pg_basebackup are not on the PATH, in the folder of"
          + " pg_config --bindir or in /usr/lib/postgresql/*/bin";

  private PostgresBinaries() {}

  static Optional<Path> folder() {
    return onPath()
        .or(PostgresBinaries::fromPgConfig)
        .or(PostgresBinaries::newestOfDebian)
        .map(Path::toAbsolutePath);
  }

  private static Optional<Path> onPath() {
    return SearchPath.find("initdb")
        .map(Path::getParent)
        .filter(PostgresBinaries::hasServer)
        .findFirst();
  }

  private static Optional<Path> fromPgConfig() {
    var command = new ProcessBuilder("pg_config", "--bindir");
    try (var output = command.redirectErrorStream(true).start().inputReader(UTF_8)) {
      return output.lines().findFirst().map(Path::of).filter(PostgresBinaries::hasServer);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static Optional<Path> newestOfDebian() {
    try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
      return versions
          .filter(version -> version.getFileName().toString().matches("\\d+"))
          .filter(version -> hasServer(version.resolve("bin")))
          .max(Comparator.comparing(version -> Integer.valueOf(version.getFileName().toString())))
          .map(version -> version.resolve("bin"));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static boolean hasServer(Path folder) {
    return Stream.of("initdb", "postgres", "psql", "pg_basebackup")
        .map(folder::resolve)
        .allMatch(Files::isExecutable);
  }
}
