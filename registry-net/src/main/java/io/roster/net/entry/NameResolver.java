package io.roster.net.entry;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.NameRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Resolves the global names in client requests. Thread-safe and non-blocking. A lookup may complete
 * later, for example while a worker moves. The {@code budget} is the client's remaining timeout.
 */
public interface NameResolver {

  CompletionStage<Optional<Pid>> resolve(ProcessName name, Duration budget);

  /** Looks the name up again because {@code gone} has exited. Never returns {@code gone}. */
  CompletionStage<Optional<Pid>> resolveAnew(ProcessName name, Pid gone, Duration budget);

  /** A resolver that reads {@code registry} and never waits. */
  static NameResolver of(NameRegistry registry) {
    return new NameResolver() {
      @Override
      public CompletionStage<Optional<Pid>> resolve(ProcessName name, Duration budget) {
        return CompletableFuture.completedFuture(registry.whereis(name));
      }

      @Override
      public CompletionStage<Optional<Pid>> resolveAnew(
          ProcessName name, Pid gone, Duration budget) {
        return CompletableFuture.completedFuture(
            registry.whereis(name).filter(pid -> !pid.equals(gone)));
      }
    };
  }
}
