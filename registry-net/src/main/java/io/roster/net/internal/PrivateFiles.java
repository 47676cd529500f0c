package io.roster.net.internal;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;

/**
 * Writes files that only their owner can read, and that survive a power failure. A change is on the
 * disk when its method returns, so all methods block.
 */
public final class PrivateFiles {

  private PrivateFiles() {}

  /** A power failure during the call leaves the old or the new contents. */
  public static void replace(Path file, byte[] contents) throws IOException {
    // Only the owner can read a temporary file.
    Path next = Files.createTempFile(folderOf(file), file.getFileName() + "-", ".next");
    try {
      try (var out = new FileOutputStream(next.toFile())) {
        out.write(contents);
      }
      rename(next, file);
    } finally {
      Files.deleteIfExists(next);
    }
  }

  /** Gives a file another name in its folder, and replaces any file with that name. */
  public static void rename(Path from, Path to) throws IOException {
    if (Files.isRegularFile(from) && Files.isWritable(from)) {
      sync(from);
    }
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    syncFolder(folderOf(to));
  }

  /** Like {@link Files#createDirectories}. A file is lost with a folder that was not synced. */
  public static void createFolders(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      Path parent = folder.toAbsolutePath().getParent();
      if (parent != null) {
        createFolders(parent);
      }
      Files.createDirectories(folder);
      syncFolder(folderOf(folder));
    }
  }

  /** Makes earlier renames and deletions in the folder durable. */
  public static void syncFolder(Path folder) throws IOException {
    try {
      sync(folder);
    } catch (AccessDeniedException e) {
      // Windows cannot open a folder, nor can a user who may only write to it.
    } catch (IOException e) {
      // EINVAL: this file system has no sync for folders. Java reports only the text.
      if (!"Invalid argument".equals(e.getMessage())) {
        throw e;
      }
    }
  }

  /**
   * Syncs a file or a folder. An interrupt would close a {@code FileChannel}, and a node that stops
   * still saves files.
   */
  public static void sync(Path path) throws IOException {
    var mode = Files.isDirectory(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE;
    try (var channel = AsynchronousFileChannel.open(path, mode)) {
      channel.force(true);
    }
  }

  /** Creates an empty file for a library that would let everyone read it. Keeps an existing one. */
  public static void createIfAbsent(Path file) throws IOException {
    if (isPosix(file) && Files.notExists(file)) {
      // Unlike createFile, this follows a symbolic link, and allows a concurrent creation.
      Files.newByteChannel(
              file,
              Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
          .close();
    }
  }

  public static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  public static Path folderOf(Path file) {
    return Objects.requireNonNull(file.toAbsolutePath().getParent());
  }
}
