package io.roster.node.fleet;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * States from the losing side of a split that could not be merged. They are kept until an operator
 * discards them. Thread-safe; each method may block for a few seconds.
 */
public interface KeptStates {

  /** {@code node} and {@code since} say where and when the process that wrote it started. */
  record KeptState(ProcessName worker, String id, NodeName node, Instant since, int bytes) {}

  List<KeptState> list();

  /** Returns the stored form of a state. Throws if this node cannot decode it. */
  Optional<Object> read(ProcessName worker, String id) throws Exception;

  /** Returns whether the state existed. Throws if the store does not confirm the deletion. */
  boolean discard(ProcessName worker, String id) throws Exception;
}
