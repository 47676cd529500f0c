package io.roster.node.log.internal.file;

import com.google.common.io.Closer;
import io.roster.net.internal.PrivateFiles;
import io.roster.node.log.internal.file.LogFolder.Handle;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A folder of real files.
 *
 * <p>An interrupt would close a {@code FileChannel}. So bytes go through {@link RandomAccessFile},
 * and syncs through {@link AsynchronousFileChannel#force}, which runs on the calling thread.
 */
public final class DiskFolder implements LogFolder {
  /**
   * A process loses a POSIX lock when it closes any descriptor of the file, so it opens only one.
   */
  private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

  private final Path folder;
  private final boolean isPosix;

  public DiskFolder(Path folder) {
    this.folder = folder.toAbsolutePath();
    this.isPosix = folder.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /** The folder {@code log-NAME} of a data directory. */
  public static DiskFolder ofNode(Path dataDirectory, String node) {
    return new DiskFolder(dataDirectory.resolve("log-" + node));
  }

  @Override
  public Closeable lock() throws IOException {
    if (!exists("lock")) {
      create();
    }
    Path file = folder.toRealPath().resolve("lock");
    if (!LOCKED.add(file)) {
      throw inUse();
    }
    var lock = Closer.create();
    lock.<Closeable>register(() -> LOCKED.remove(file));
    try {
      var channel =
          AsynchronousFileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (lock.register(channel).tryLock() == null) {
        throw inUse();
      }
      return lock;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static IOException inUse() {
    return new IOException(
        "another node is using this log. Stop it, or use another data directory");
  }

  @Override
  public void create() throws IOException {
    if (isPosix) {
      var ownerOnly = PosixFilePermissions.fromString("rwx------");
      Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(ownerOnly));
    } else {
      Files.createDirectories(folder);
    }
    // The node may have just created the data directory and its parents.
    Path parent = folder.getParent();
    while (parent != null && Files.isReadable(parent) && Files.isWritable(parent)) {
      syncDirectory(parent);
      parent = parent.getParent();
    }
  }

  @Override
  public String path() {
    return folder.toString();
  }

  @Override
  public boolean exists(String name) throws IOException {
    try {
      // Files.exists would take an I/O error for a missing file.
      Files.readAttributes(folder.resolve(name), BasicFileAttributes.class);
      return true;
    } catch (NoSuchFileException _) {
      return false;
    }
  }

  @Override
  public Handle open(String name) throws IOException {
    Path path = folder.resolve(name);
    var file = new RandomAccessFile(path.toFile(), "rw");
    try {
      return new OpenFile(file, AsynchronousFileChannel.open(path, StandardOpenOption.WRITE));
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(folder.resolve(from), folder.resolve(to), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(folder.resolve(name));
  }

  @Override
  public void sync() throws IOException {
    syncDirectory(folder);
  }

  private void syncDirectory(Path directory) throws IOException {
    if (isPosix) { // Windows cannot open a directory.
      PrivateFiles.sync(directory);
    }
  }

  private record OpenFile(RandomAccessFile file, AsynchronousFileChannel channel)
      implements Handle {
    @Override
    public long size() throws IOException {
      return file.length();
    }

    @Override
    public void read(long position, byte[] into, int length) throws IOException {
      file.seek(position);
      file.readFully(into, 0, length);
    }

    @Override
    public void write(long position, byte[] from, int length) throws IOException {
      file.seek(position);
      file.write(from, 0, length);
    }

    @Override
    public void sync() throws IOException {
      channel.force(false);
    }

    @Override
    public void close() throws IOException {
      try (channel) {
        file.close();
      }
    }
  }
}
