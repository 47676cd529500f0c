package io.roster.net.internal.entry;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.wire.ClientMessage.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Resolves the global names in client requests. Thread-safe; only {@link #find} blocks. A lookup
 * may complete later, for example while a worker moves. The {@code budget} is the client's
 * remaining timeout.
 */
public interface NameResolver {

  /**
   * Finds the recipient of a message. A {@code CallException} becomes the client's failure.
   *
   * @param workerType that of a declared worker; empty for any owner of the name
   * @param gone an earlier result that has exited, and is never returned again
   */
  CompletionStage<Optional<Pid>> resolve(
      ProcessName name, String workerType, Optional<Pid> gone, Duration budget);

  /** Looks the name up without starting a worker. */
  default CompletionStage<Optional<Pid>> whereis(ProcessName name, Duration budget) {
    return resolve(name, "", Optional.empty(), budget);
  }

  /** Present if messages for this name need no pid. See {@link #resolve} for the type. */
  default Optional<WorkerRoute> route(ProcessName name, String workerType) {
    return Optional.empty();
  }

  /**
   * Searches the stored workers, and waits for the store.
   *
   * @return a page of ids; for a search by name, that name if the worker exists
   * @throws IllegalArgumentException for an invalid search
   * @throws IllegalStateException if the store does not answer
   */
  default List<String> find(Operation.Find search) {
    throw new IllegalStateException("this node has no store");
  }
}
