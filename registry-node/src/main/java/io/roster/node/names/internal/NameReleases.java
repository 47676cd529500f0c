package io.roster.node.names.internal;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import java.util.concurrent.CompletableFuture;

/** Releases a global name without blocking. The future completes when local lookups miss it. */
@FunctionalInterface
public interface NameReleases {
  CompletableFuture<Boolean> release(ProcessName name, Pid owner);

  static NameReleases of(ProcessSystem system) {
    return system.extension(
        NameReleases.class,
        () -> {
          throw new IllegalStateException("invariant: the global names have started");
        });
  }
}
