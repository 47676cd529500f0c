package io.roster.node.fleet;

import io.roster.core.identity.Pid;
import java.util.Optional;
import java.util.Set;

/** The result of {@link Fleet#start}. */
public sealed interface WorkerStart {

  record Started(Pid pid) implements WorkerStart {}

  /** The worker already exists and is unchanged. The pid is empty while it is not running. */
  record AlreadyDesired(String workerType, Optional<Pid> pid) implements WorkerStart {}

  /** Its {@code init} returned "ignore". The worker is no longer desired. */
  record Ignored() implements WorkerStart {}

  /** Its first {@code init} failed. The worker is no longer desired. */
  record Failed(String reason) implements WorkerStart {}

  /** The type is not registered on this node. Nothing has changed. */
  record UnknownType(String workerType, Set<String> known) implements WorkerStart {}

  /** The arguments cannot be encoded. Nothing has changed. */
  record BadArguments(String reason) implements WorkerStart {}

  /** The start timed out. The worker stays desired and starts as soon as a node can run it. */
  record Pending(String reason) implements WorkerStart {}

  /** Returns the pid of {@link Started}; otherwise throws {@link IllegalStateException}. */
  default Pid orElseThrow() {
    return switch (this) {
      case Started(Pid pid) -> pid;
      case AlreadyDesired _, Ignored _, Failed _, UnknownType _, BadArguments _, Pending _ ->
          throw new IllegalStateException("worker does not run: " + this);
    };
  }
}
