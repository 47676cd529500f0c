package io.roster.testkit.drill;

import io.roster.testkit.cluster.NodeHandle;
import java.util.function.Consumer;

/** The hosts of a drill and the network between them: namespaces, loopback or containers. */
public interface DrillHosts extends AutoCloseable {

  /** Starts node {@code n<number>} without waiting. {@code lines} receives its standard output. */
  NodeHandle start(int number, Consumer<String> lines);

  void split(Split split);

  void heal();

  /** Stops all nodes and removes the network. */
  @Override
  void close();
}
