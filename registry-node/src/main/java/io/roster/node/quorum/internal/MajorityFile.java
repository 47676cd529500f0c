package io.roster.node.quorum.internal;

import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.DiskTask;
import io.roster.net.internal.PrivateFiles;
import io.roster.net.wire.WireException;
import io.roster.node.quorum.internal.protocol.MajorityMemory;
import io.roster.node.quorum.wire.MajorityCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The majority list in a data directory. A missing file is safe, because the node then counts as
 * one that has forgotten. An outdated file is not.
 */
final class MajorityFile {
  private static final Logger LOG = Loggers.of(MajorityFile.class);

  private final Path file;
  private final DiskTask disk;
  private final AtomicReference<@Nullable Write> next = new AtomicReference<>();

  private record Write(MajorityMemory memory, CompletableFuture<Boolean> isSafe) {}

  MajorityFile(Path directory, NodeName node) {
    file = directory.resolve("majority-" + node + ".bin");
    disk = new DiskTask("majority-file@" + node, this::writeNext);
  }

  Optional<MajorityMemory> read() {
    try {
      return Optional.of(MajorityCodec.decodeMemory(Files.readAllBytes(file)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException | WireException e) {
      LOG.warn("cannot read {}, so the node asks the others for the list: {}", file, e.toString());
      return Optional.empty();
    }
  }

  /**
   * Writes on another thread. The result says whether a restart finds nothing older. It never
   * completes if a later call overtakes this one.
   */
  CompletableFuture<Boolean> write(MajorityMemory memory) {
    var write = new Write(memory, new CompletableFuture<>());
    next.set(write);
    var _ = disk.start();
    return write.isSafe;
  }

  private void writeNext() {
    Write write = next.getAndSet(null);
    if (write == null) {
      return;
    }
    try {
      PrivateFiles.createFolders(PrivateFiles.folderOf(file));
      PrivateFiles.replace(file, MajorityCodec.encode(write.memory));
      write.isSafe.complete(true);
    } catch (IOException e) {
      LOG.warn("cannot write {}: {}", file, e.toString());
      write.isSafe.complete(delete());
    }
  }

  /** Returns whether the file is gone. That works on a full disk too. */
  boolean delete() {
    try {
      if (Files.exists(file)) {
        Files.delete(file);
        PrivateFiles.syncFolder(PrivateFiles.folderOf(file));
      }
      return true;
    } catch (IOException e) {
      LOG.warn("cannot delete {}: {}", file, e.toString());
      return false;
    }
  }
}
