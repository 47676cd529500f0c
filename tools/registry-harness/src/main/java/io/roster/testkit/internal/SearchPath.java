package io.roster.testkit.internal;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds installed programs. */
public final class SearchPath {
  private SearchPath() {}

  /** Returns each match in the folders of {@code PATH}, and then in the further folders. */
  public static Stream<Path> find(String program, String... furtherFolders) {
    String[] folders = System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1);
    return Stream.concat(Stream.of(folders), Stream.of(furtherFolders))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable);
  }

  public static boolean has(String... programs) {
    return Stream.of(programs).allMatch(program -> find(program).findAny().isPresent());
  }
}
