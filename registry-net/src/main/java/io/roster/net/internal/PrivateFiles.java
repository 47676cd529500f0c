package io.roster.net.internal;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Writes files that only their owner can read. */
public final class PrivateFiles {

  private PrivateFiles() {}

  /** A power failure leaves the old or the new contents. */
  public static void replace(Path file, byte[] contents) throws IOException {
    // Only the owner can read a temporary file.
    Path next =
        Files.createTempFile(file.toAbsolutePath().getParent(), file.getFileName() + "-", ".next");
    try {
      try (var out = new FileOutputStream(next.toFile())) {
        out.write(contents);
        out.getFD().sync();
      }
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } finally {
      Files.deleteIfExists(next);
    }
  }
}
