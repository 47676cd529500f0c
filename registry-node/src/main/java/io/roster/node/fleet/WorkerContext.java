package io.roster.node.fleet;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.Timers;
import io.roster.node.names.GlobalNames;

/** The services that a {@link WorkerType.Factory} can pass to a worker's server. Thread-safe. */
public interface WorkerContext {

  /** The worker's global name. */
  ProcessName name();

  NodeName node();

  GlobalNames names();

  /** Timer actions must not block. */
  Timers timers();

  /**
   * An object that a module of this node provides, such as a {@code DataSource}.
   *
   * @throws IllegalArgumentException if no module provides the type
   */
  <T> T provided(Class<T> type);
}
