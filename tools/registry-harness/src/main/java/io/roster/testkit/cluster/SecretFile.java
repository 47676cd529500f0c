package io.roster.testkit.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;

/** A random secret in a file that only its owner can read. On Windows, the folder decides. */
public record SecretFile(Path path, String text) {

  private static final int BYTES = 32;

  public static SecretFile create(Path folder, String name) {
    var bytes = new byte[BYTES];
    new SecureRandom().nextBytes(bytes);
    var text = HexFormat.of().formatHex(bytes);
    try {
      var file = folder.resolve(name);
      Files.deleteIfExists(file);
      if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        Files.createFile(
            file,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      }
      return new SecretFile(Files.writeString(file, text + "\n"), text);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a secret for the nodes", e);
    }
  }

  @Override
  public String toString() {
    return "secret in " + path;
  }
}
