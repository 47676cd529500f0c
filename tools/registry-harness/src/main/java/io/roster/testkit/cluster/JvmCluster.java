package io.roster.testkit.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A group of child JVMs with a folder for their logs. They are killed when the cluster is closed or
 * this JVM exits. Thread-safe.
 */
public final class JvmCluster implements AutoCloseable {

  private final Path folder;
  private final UUID id = UUID.randomUUID();
  private final Predicate<String> isReadyLine;
  private final ChildProcesses children;
  private final List<JvmNode> nodes = new CopyOnWriteArrayList<>();

  private JvmCluster(Path folder, Predicate<String> isReadyLine, ChildProcesses children) {
    this.folder = folder;
    this.isReadyLine = isReadyLine;
    this.children = children;
  }

  /**
   * Creates an empty cluster, and {@code folder} if necessary.
   *
   * @param isReadyLine recognizes the line that a JVM prints when it is ready
   */
  public static JvmCluster open(Path folder, Predicate<String> isReadyLine) {
    try {
      Files.createDirectories(folder);
      return new JvmCluster(folder, isReadyLine, ChildProcesses.open());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create the log folder: " + folder, e);
    }
  }

  /** Starts a JVM without waiting until it is ready. */
  public JvmNode start(JvmLaunch launch) {
    return start(launch, line -> {});
  }

  /**
   * Starts a JVM. {@code listener} receives each line of its standard output on a separate thread.
   */
  public JvmNode start(JvmLaunch launch, Consumer<String> listener) {
    try {
      var log = folder.resolve(launch.name() + ".log");
      var node = JvmNode.start(launch, children, log, isReadyLine, listener);
      nodes.add(node);
      return node;
    } catch (IOException e) {
      throw new UncheckedIOException("node " + launch.name() + ": cannot be started", e);
    }
  }

  /** All started JVMs, including those that have exited. */
  public List<JvmNode> nodes() {
    return List.copyOf(nodes);
  }

  public Path folder() {
    return folder;
  }

  /** A node keeps it in a restart. Clusters with the same folder do not share it. */
  public Path dataDirectory(String node) {
    return folder.resolve("data-" + id).resolve(node);
  }

  @Override
  public void close() {
    children.close();
  }
}
