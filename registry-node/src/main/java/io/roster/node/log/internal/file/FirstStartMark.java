package io.roster.node.log.internal.file;

import java.io.IOException;
import java.nio.file.Path;

/**
 * An empty file by which a launcher declares that a cluster is new, and that this node has never
 * run. An empty folder proves neither, because it may replace a lost disk.
 *
 * <p>It is a file and no option, because an option would stay in a unit file and be wrong at the
 * next start. A node deletes the file before it promises anything.
 */
public final class FirstStartMark {
  public static final String NAME = "first-start";

  private FirstStartMark() {}

  /** Call it only once for each node, before any node of the cluster has started. */
  public static void put(Path dataDirectory, String node) throws IOException {
    put(DiskFolder.ofNode(dataDirectory, node));
  }

  public static void put(LogFolder folder) throws IOException {
    folder.create();
    folder.open(NAME).close();
  }

  /** Deletes the mark durably. Returns whether it was there, without traces of an earlier run. */
  public static boolean take(LogFolder folder) throws IOException {
    if (!folder.exists(NAME)) {
      return false;
    }
    folder.delete(NAME);
    folder.sync();
    return !LogFile.mayExist(folder) && !folder.exists(SeenFile.NAME);
  }
}
