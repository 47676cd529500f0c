package io.roster.worker;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.NameRegistry;
import io.roster.core.server.ServerRef;
import io.roster.core.time.Timers;

/** The services that a {@link WorkerType.Factory} can pass to a worker's server. Thread-safe. */
public interface WorkerContext extends Workers {

  /** The worker's global name. */
  ProcessName name();

  /** The id of a {@linkplain WorkerType#perId worker with an id}; otherwise its name. */
  String id();

  NodeName node();

  /** The global names. {@code provided(GlobalNames.class)} has the whole API of a node. */
  NameRegistry names();

  /** A reference to whichever server owns a global name at each use. */
  <M> ServerRef<M> ref(String name);

  /** Timer actions must not block. */
  Timers timers();

  /**
   * An object that a module of this node provides, such as a {@code DataSource}. With the Spring
   * Boot starter, also any bean.
   *
   * @throws IllegalArgumentException if no module provides the type
   */
  <T> T provided(Class<T> type);
}
