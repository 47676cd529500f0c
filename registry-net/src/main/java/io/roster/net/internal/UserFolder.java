package io.roster.net.internal;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** The folder for the credentials that Roster generates for a user. Only that user can open it. */
public final class UserFolder {

  /** Gives a child the folder of its parent, whose JVM may have been told another home. */
  public static final String VARIABLE = "ROSTER_USER_FOLDER";

  private UserFolder() {}

  /**
   * The home directory comes first, because cleaners delete old files from {@code /tmp}. But a
   * service or container may have no writable home directory.
   */
  public static List<Path> candidates() {
    String home = Path.of(System.getProperty("user.home"), ".roster").toString();
    return Stream.of(
            Path.of(System.getenv().getOrDefault(VARIABLE, home)),
            Path.of(
                System.getProperty("java.io.tmpdir"), "roster-" + System.getProperty("user.name")))
        .filter(Path::isAbsolute)
        .toList();
  }

  /**
   * Writes {@code line} to a new temporary file in {@code folder}, which it creates if necessary.
   * Another user may have created the folder, so a symbolic link and another owner are refused.
   */
  public static Path draft(Path folder, String name, String line) throws IOException {
    try {
      Files.createDirectory(folder);
    } catch (FileAlreadyExistsException e) {
      // The owner is checked below.
    }
    // A temporary file is created with owner-only permissions.
    Path draft = Files.createTempFile(folder, name, ".new");
    try {
      if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
          || !Files.getOwner(folder).equals(Files.getOwner(draft))) {
        throw new IOException("expected a folder of " + Files.getOwner(draft) + ", got: " + folder);
      }
      if (PrivateFiles.isPosix(folder)) {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
      }
      return Files.writeString(draft, line + "\n");
    } catch (IOException e) {
      Files.deleteIfExists(draft);
      throw e;
    }
  }
}
