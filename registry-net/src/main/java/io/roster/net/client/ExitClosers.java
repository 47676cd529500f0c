package io.roster.net.client;

import io.roster.core.internal.log.Loggers;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Ends announcements when the JVM exits. The hook exists only while there are any, so that it
 * retains no closed client. Thread-safe.
 */
final class ExitClosers {
  // Guarded by this.
  private final Set<LeaseKeeper> keepers = new HashSet<>();
  private @Nullable Thread hook;

  /** Throws {@link IllegalStateException} if it is too late for a hook. */
  synchronized void add(LeaseKeeper keeper) {
    if (hook == null) {
      var thread = new Thread(this::closeAll, "roster-announcements");
      Runtime.getRuntime().addShutdownHook(thread);
      hook = thread;
    }
    keepers.add(keeper);
    var unused = keeper.stopped.thenRun(() -> remove(keeper));
  }

  synchronized void remove(LeaseKeeper keeper) {
    keepers.remove(keeper);
    if (keepers.isEmpty() && hook != null) {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException e) {
        // The JVM is already running it.
      }
      hook = null;
    }
  }

  private void closeAll() {
    List<LeaseKeeper> all;
    synchronized (this) {
      all = List.copyOf(keepers);
    }
    RegistryCalls.awaitClose(
        CompletableFuture.allOf(
            all.stream().map(LeaseKeeper::stop).toArray(CompletableFuture<?>[]::new)));
    Loggers.flush();
  }
}
