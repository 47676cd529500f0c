package io.roster.node.config.internal;

import com.google.common.base.Throwables;
import io.roster.worker.JobType;
import io.roster.worker.WorkerType;
import java.util.List;
import java.util.Optional;

/**
 * A node has a type whose states are stored, and its options choose no store. The message shows the
 * choices in Java. Callers that have read the options from elsewhere {@link #describe} them anew.
 */
public final class NoStoreException extends IllegalStateException {

  private static final long serialVersionUID = 1L;

  private final String type;

  private NoStoreException(Object type) {
    super(describe(type, "NodeOptions.withStore(\"%s\")"));
    this.type = type.toString();
  }

  /** For a node without a store: throws if it needs one for any of these types. */
  public static void throwIfStored(List<WorkerType<?, ?, ?>> workers, List<JobType<?, ?>> jobs) {
    for (WorkerType<?, ?, ?> worker : workers) {
      if (worker.isMovable()) {
        throw new NoStoreException(worker);
      }
    }
    if (!jobs.isEmpty()) {
      throw new NoStoreException(jobs.getFirst());
    }
  }

  /** Searches the causes too, because a module may register a type in its own code. */
  public static Optional<NoStoreException> findIn(Throwable failure) {
    return Throwables.getRootCause(failure) instanceof NoStoreException it
        ? Optional.of(it)
        : Optional.empty();
  }

  /** In {@code setting}, {@code %s} stands for the store. */
  public String describe(String setting) {
    return describe(type, setting);
  }

  private static String describe(Object type, String setting) {
    return ("expected a store for %s, got: none. Choose %s for production, %s for nodes on one"
            + " machine, or %s to lose all states when all nodes stop")
        .formatted(
            type,
            setting.formatted(StoreUrl.POSTGRES + "//HOST/DATABASE"),
            setting.formatted(StoreUrl.SQLITE + "roster.db"),
            setting.formatted(StoreUrl.MEMORY));
  }
}
