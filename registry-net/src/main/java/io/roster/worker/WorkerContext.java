package io.roster.worker;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.NameRegistry;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.ServerRef;
import io.roster.core.time.Timers;
import java.time.Duration;

/**
 * The services of a worker. Its {@link WorkerType.Factory} and {@link Worker#onStart} get them.
 * Thread-safe.
 */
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

  /** Timer actions must not block. To get a message instead, use {@link #sendAfter}. */
  Timers timers();

  /** The worker's current process, for monitors, links and sends. Use it only in that process. */
  default ProcessContext self() {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /**
   * Sends one of the worker's messages to the worker after {@code delay}. The timer ends with the
   * process; {@link Worker#onStart} can create it again from the state.
   */
  default Timers.Scheduled sendAfter(Duration delay, Object message) {
    return self().sendAfter(delay, self().pid(), message);
  }

  /**
   * Subscribes the worker's process to a topic, until it exits. Publications of the worker's
   * message type go to {@code handle}, and others to {@code handleSignal}.
   */
  default void subscribe(String topic) {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /** Reverses {@link #subscribe}. */
  default void unsubscribe(String topic) {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /**
   * Sends a message to the subscribers of a topic on all nodes. From a handler, it leaves with the
   * handler's replies.
   *
   * @throws IllegalArgumentException if the message cannot be encoded
   */
  default void publish(String topic, Object message) {
    throw new UnsupportedOperationException("expected the context of a node, got: " + this);
  }

  /**
   * An object that a module of this node provides, such as a {@code DataSource}. With the Spring
   * Boot starter, also any bean.
   *
   * @throws IllegalArgumentException if no module provides the type
   */
  <T> T provided(Class<T> type);
}
